import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostServerCore
import RoostSession

/// Writing to somebody accepts them: their answer is not a message request, whatever the settings say.
///
/// The message does not wait for this. If the answer arrives first, it waits as a request until the acceptance is
/// decided, then goes to the devices like any other message. If the node dies in between, the person has to accept the
/// request by hand.
extension GatewayMachine {
    /// Records the acceptance when a session's user opens a stream to somebody new.
    mutating func accept(_ other: Address, by session: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        guard ring != nil, let index = sessions.index(forKey: session),
            let user = sessions.values[index].machine.user, user != other, let people = user.people,
            acceptances.take(user, now: now) == nil
        else { return }
        read(people, for: .acceptance(session, of: other), now: now, into: &actions)
    }

    /// Continues an acceptance: the user's lists were read or changed, or the owners are unreachable.
    mutating func acceptanceAnswered(
        _ answer: RegisterAnswer, session: GatewayToken, of other: Address, now: Instant,
        into actions: inout [ShardAction]
    ) {
        switch answer {
        case .value(let value):
            guard let index = sessions.index(forKey: session), let name = other.user,
                let key = sessions.values[index].machine.user?.people, let people = People(stored: value),
                people.accepted.time(of: name) == nil
            else { return }
            propose(
                .people(.accept(name, at: wallTime)), key: key,
                for: .acceptance(session, of: other), now: now, into: &actions)
        case .refused:
            // The lists are full, so the settings decide.
            return
        case .unavailable, .outcomeUnknown:
            accept(other, by: session, now: now, into: &actions)
        }
    }

    /// Tells a session's user that somebody asks to write to them, or to add them to a group.
    mutating func requested(
        _ token: GatewayToken, slot: Slot, by sender: Address, group: Address?, owner: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard isKnown(token, slot: slot, owner: owner, into: &actions), let index = sessions.index(forKey: token),
            sessions.values[index].machine.isAuthenticated
        else { return }
        actions.append(.frame(token, .request(from: sender, group: group)))
    }
}

extension People {
    /// Decodes the lists in a register's value; `nil` if this version cannot read them.
    init?(stored value: [UInt8]) {
        do throws(ByteReaderError) {
            self = try People(decoding: value)
        } catch {
            return nil
        }
    }
}
