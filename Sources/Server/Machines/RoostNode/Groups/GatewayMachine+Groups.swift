import OrderedCollections
import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// Sending to groups.
extension GatewayMachine {
    /// How many reachable owners come before this node in line for a group; `nil` if this node is not an owner, and
    /// during a restore, which may not have written the members yet.
    mutating func rank(for group: Address) -> Int? {
        guard let ring, ring.restoration?.isUnderWay != true else { return nil }
        let owners = ring.owners(of: ring.slot(of: group)).current
        return owners.firstIndex(of: node).map { owners[..<$0].count { !unreachable.contains($0) } }
    }

    /// Whether registers have answered a round of the sequencer.
    var hasSequencerAnswers: Bool { !registers.sequencerAnswers.isEmpty }

    /// Removes and returns the answers of registers to the sequencer's rounds.
    mutating func takeSequencerAnswers() -> [(round: GatewayToken, answer: RegisterAnswer)] {
        exchange(&registers.sequencerAnswers, with: [])
    }

    /// Changes a list, unless the group has yet to begin again after a rewind. That would drop the change's event, and
    /// could hide a lost removal from the admins' devices.
    mutating func edit(
        _ group: Address, _ change: StoredChange, token: UInt64, order: RegisterAnswer, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard case .value(let value) = order else { return actions.append(.registerAnswer(token: token, .unavailable)) }
        if let lost = restoration(of: group), lost.isRewind, GroupOrder(stored: value).map(lost.outdates) == true {
            // Deciding the list again gives the group the next turn at its owners.
            propose(.keep, key: group, for: .nobody, now: now, into: &actions)
            return actions.append(.registerAnswer(token: token, .refused(reason: Group.Refusal.busy.rawValue)))
        }
        propose(change, key: group, for: .request(token), now: now, into: &actions)
    }

    /// Continues after a group's member list was read, either to open a stream to the group or to answer a query about
    /// one.
    mutating func listRead(
        _ answer: RegisterAnswer, for key: OutboundKey, session: GatewayToken, query: UInt64?, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let user = sessions.user(of: session) else { return }
        let purpose: GatewayCall.Purpose = query.map { .queryHeld(id: $0, key) } ?? .open(key)
        guard case .value(let value) = answer else {
            let text = "this node cannot reach the group: try again, here or through another node"
            return failed(purpose, of: session, .init(.unavailable, text), now: now, into: &actions)
        }
        guard let group = Group(stored: value), group.contains(user) else {
            if query == nil, sessions[session]?.machine.hasRetries(on: key) == true {
                let former = FormerMember(session: session, key: key, now: now)
                return removalRead(of: former, answer, now: now, into: &actions)
            }
            let error = ErrorFrame(.notAMember, "you are not in the group \(key.to)")
            return failed(purpose, of: session, error, now: now, into: &actions)
        }
        sessions[session]?.listVersions[key.to] = group.version
        ask(purpose, of: session, now: now, into: &actions)
    }

    /// Sends a batch to the owners of a group. Each message gets its origin in the header, because the members,
    /// including the sender's other devices, receive it on the group's stream.
    mutating func replicate(
        _ key: OutboundKey, toGroup batch: [OutboundMessage], session: GatewayToken, user: Address, device: DeviceID,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard let version = sessions[session]?.listVersions[key.to] else {
            return failed(key, session: session, now: now, "the stream was closed: open it again", into: &actions)
        }
        let stream = StreamKey(device: device, stream: key.stream)
        let messages = batch.map { $0.withOrigin(from: user, to: key.to, on: stream) }
        replicate(
            messages, of: key, to: key.to, on: stream, floor: 0, listVersion: version, session: session, user: user,
            now: now, into: &actions)
    }
}
