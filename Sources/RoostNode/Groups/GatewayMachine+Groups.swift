import OrderedCollections
import RoostCore
import RoostRing
import RoostSession

/// Sending to groups.
extension GatewayMachine {
    /// How many reachable owners come before this node in line for a group; `nil` if this node is not an owner.
    mutating func rank(for group: Address) -> Int? {
        guard let ring else { return nil }
        let owners = ring.owners(of: ring.slot(of: group)).current
        return owners.firstIndex(of: node).map { owners[..<$0].count { !unreachable.contains($0) } }
    }

    /// Whether registers have answered a round of the sequencer.
    var hasSequencerAnswers: Bool { !registers.sequencerAnswers.isEmpty }

    /// Removes and returns the answers of registers to the sequencer's rounds.
    mutating func takeSequencerAnswers() -> [(round: GatewayToken, answer: RegisterAnswer)] {
        exchange(&registers.sequencerAnswers, with: [])
    }

    /// Continues after a group's member list was read, either to open a stream to the group or to answer a query about
    /// one.
    mutating func listRead(
        _ answer: RegisterAnswer, for key: OutboundKey, session: GatewayToken, query: UInt64?, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let machine = sessions[session]?.machine, let user = machine.user else { return }
        switch answer {
        case .value(let value):
            guard let group = Group(stored: value), group.contains(user) else {
                return fail(
                    key, session: session, query: query, .notAMember, "you are not in the group \(key.to)", now: now,
                    into: &actions)
            }
            sessions[session]?.listVersions[key.to] = group.version
            let stream = StreamKey(device: machine.device, stream: key.stream)
            let question = ReplicaRequest.Question(token: newToken(), mailbox: key.to, key: stream)
            ask(
                question, session: session, purpose: query.map { .queryHeld(id: $0, key) } ?? .open(key), now: now,
                into: &actions)
        case .refused, .unavailable, .outcomeUnknown:
            fail(
                key, session: session, query: query, .unavailable,
                "this node cannot reach the group: try again, here or through another node", now: now, into: &actions)
        }
    }

    private mutating func fail(
        _ key: OutboundKey, session: GatewayToken, query: UInt64?, _ code: ErrorCode, _ text: String, now: Instant,
        into actions: inout [ShardAction]
    ) {
        step(session, now: now, into: &actions) { machine, output in
            if let query {
                machine.queryFailed(id: query, key, code, text, into: &output)
            } else {
                machine.streamFailed(key, code, text, into: &output)
            }
        }
    }

    /// Sends a batch to the owners of a group. Each message gets its origin in the header, because the members,
    /// including the sender's other devices, receive it on the group's stream.
    mutating func replicate(
        _ key: OutboundKey, toGroup batch: [OutboundMessage], session: GatewayToken, user: Address, device: DeviceID,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard let version = sessions[session]?.listVersions[key.to] else {
            return fail(
                key, session: session, query: nil, .unavailable, "the stream was closed: open it again", now: now,
                into: &actions)
        }
        let stream = StreamKey(device: device, stream: key.stream)
        let messages = batch.map { $0.withOrigin(from: user, to: key.to, on: stream) }
        replicate(
            messages, of: key, to: key.to, on: stream, floor: 0, listVersion: version, session: session, user: user,
            now: now, into: &actions)
    }
}
