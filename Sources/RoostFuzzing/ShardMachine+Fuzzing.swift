import RoostCore
import RoostNode
import RoostSession
import RoostWire

extension ShardMachine: FuzzedMachine {
    mutating func timerFired(now: Instant, into actions: inout [ShardAction]) {
        timerFired(now: now, wallTime: WallTime(1_000_000_000) + now.since(.zero), into: &actions)
    }

    func report() { _ = counts }

    /// Delivers messages to this node at once, and refuses some of the appends and reads.
    mutating func carryOut(_ action: ShardAction, now: Instant, into actions: inout [ShardAction]) {
        switch action {
        case .send(let peer, let message):
            let message = readBack(message)
            if peer == node { peerSent(message, from: peer, now: now, into: &actions) }
        case .append(let records, _, let token):
            for record in records { checkReadable(record) }
            // Refuse one append in three.
            guard token % 3 > 0 else { return appendRefused(token, now: now, into: &actions) }
            let locations = records.indices.map { LogLocation(segment: 9, blockOffset: 64, index: UInt32($0)) }
            appended(token, locations: locations, now: now, into: &actions)
        case .read(let locations, let token):
            let bodies = locations.map { $0.index % 4 == 3 ? nil : MessageContent(body: [1]).bytes }
            read(token, bodies: bodies, now: now, into: &actions)
        case .frame(_, let frame): checkReadable(frame)
        case .close, .freed, .cleaned, .merged, .restored, .lost, .registerAnswer, .mailboxAnswer: break
        }
    }

    /// Encodes and decodes the message, as a correct peer would.
    private func readBack(_ message: PeerMessage) -> PeerMessage {
        var writer = ByteWriter()
        PeerMessageCodec.write(message, to: &writer)
        do throws(ByteReaderError) {
            return try PeerMessageCodec.read(writer.bytes, in: 0..<writer.count)
        } catch {
            preconditionFailure("sent an undecodable message: \(error) in \(message)")
        }
    }

    private func checkReadable(_ frame: ServerFrame) {
        for encoding in ClientEncoding.allCases {
            do throws(WireError) {
                _ = try ClientFrameCodec.decodeServerFrame(ClientFrameCodec.encode(frame, encoding), encoding)
            } catch {
                preconditionFailure("sent a client an undecodable frame: \(error) in \(frame)")
            }
        }
    }

    private func checkReadable(_ record: LogRecord) {
        do throws(ByteReaderError) {
            _ = try ReplicaRecord(kind: record.kind, head: record.head)
        } catch {
            preconditionFailure("logged an undecodable record: \(error) in \(record)")
        }
    }
}
