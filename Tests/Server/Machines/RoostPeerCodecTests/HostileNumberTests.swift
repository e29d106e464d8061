import RoostCore
import RoostMessages
import RoostPeerCodec
import Testing

/// Peers' frames with numbers that no node sends are refused before any code calculates with them.
@Suite struct HostileNumberTests {
    private static func requests() throws -> [ReplicaRequest.Kind] {
        let alice = try #require(Address("alice"))
        let bob = try #require(Address("bob"))
        let key = StreamKey(device: 5, stream: 1)
        func batch(floor: StreamNumber = 0, number: StreamNumber = 1, at time: WallTime = 1) -> ReplicaRequest.Kind {
            .replicate(
                .init(
                    token: 1, recipient: bob, sender: alice, key: key, floor: floor,
                    messages: [.init(number: number, bodyHash: 1, sentAt: time, isRetry: false, body: [])]))
        }
        func subscription(_ released: StreamNumber, number: SessionNumber = 1) -> ReplicaRequest.Kind {
            .subscribe(
                .init(
                    session: 1, sessionNumber: number, user: bob, device: 1, mode: .full, window: 64,
                    resume: [.init(key: key, released: released)]))
        }
        let fetch = ReplicaRequest.Fetch(token: 1, user: bob, device: 1, key: key, from: .outOfRange, count: 1)
        return [
            batch(floor: .outOfRange), batch(number: .outOfRange), batch(at: .outOfRange), subscription(.outOfRange),
            subscription(1, number: .outOfRange),
            .fetch(fetch), .acknowledge(.init(user: bob, by: .device(1), key: key, sender: alice, upTo: .outOfRange)),
        ]
    }

    private func encoded(_ request: ReplicaRequest) -> [UInt8] {
        var writer = ByteWriter()
        PeerFrame.write(.message(.request(request)), to: &writer)
        return Array(writer.bytes[PeerFrame.lengthBytes...])
    }

    private func refusal(of frame: [UInt8]) -> ByteReaderError? {
        do throws(ByteReaderError) {
            _ = try PeerFrame.read(frame, in: 0..<frame.count)
            return nil
        } catch {
            return error
        }
    }

    /// Our own encoder writes no such number, so this raises the one that is at its limit; `nil` if there is none.
    private func raised(_ frame: [UInt8], from limit: UInt64) -> [UInt8]? {
        func varint(_ value: UInt64) -> [UInt8] {
            var writer = ByteWriter()
            writer.writeVarint(value)
            return writer.bytes
        }
        let highest = varint(limit)
        guard let place = frame.indices.first(where: { frame[$0...].starts(with: highest) }) else { return nil }
        return frame[..<place] + varint(.max) + frame[(place + highest.count)...]
    }

    @Test func `a request with a number out of range is refused, and our own encoder writes none`() throws {
        let confirm = ReplicaRequest(slot: Slot(1), version: .outOfRange, kind: .confirm(token: 1))
        let requests = [confirm] + (try Self.requests()).map { ReplicaRequest(slot: Slot(1), version: 1, kind: $0) }
        for request in requests {
            let frame = encoded(request)
            #expect(refusal(of: frame) == nil, "\(request)")
            let limits = [Limits.counterMax, Limits.wallMillisecondsMax, Limits.streamNumberMax]
            let refusals = limits.compactMap { raised(frame, from: $0).map(refusal) }
            guard refusals.count == 1, case .numberTooLarge(.max, _) = refusals[0] else {
                Issue.record("taken: \(request)")
                continue
            }
        }
    }
}

extension BoundedNumber {
    fileprivate static var outOfRange: Self { Self(unchecked: .max) }
}
