import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostServerCore

extension ShardMachine: FuzzedMachine {
    mutating func timerFired(now: Instant, into actions: inout [ShardAction]) {
        // The wall clock of a simulated node without skew.
        timerFired(now: now, wallTime: WallTime(1_000_000) + now.since(.zero), into: &actions)
    }

    var entryCount: Int {
        let counts = counts
        return counts.sessions + counts.operations + counts.mailboxes + counts.pendingMessages
    }

    /// Delivers messages to this node at once. Messages to other nodes are echoed or lost.
    mutating func carryOut(_ action: ShardAction, in shell: inout FuzzShell, into actions: inout [ShardAction]) {
        let now = shell.now
        switch action {
        case .send(let peer, let message):
            let message = transmitted(message, in: &shell)
            if peer == node || shell.echoes() { peerSent(message, from: peer, now: now, into: &actions) }
        case .append(let records, _, let token):
            for record in records { readBack(record) { try ReplicaRecord(kind: record.kind, head: record.head) } }
            guard !shell.isLogFailing else { return appendRefused(token, now: now, into: &actions) }
            appended(token, locations: records.map { shell.append($0) }, now: now, into: &actions)
        case .read(let locations, let token):
            read(token, bodies: locations.map { shell.body(at: $0) }, now: now, into: &actions)
        case .frame(_, let frame):
            let bytes: [UInt8] = ClientFrameCodec.encode(frame, shell.encoding)
            shell.outputBytes += bytes.count
            readBack(frame) { try ClientFrameCodec.decodeServerFrame(bytes, shell.encoding) }
        case .close(let session, _): clientClosed(session: session, now: now, into: &actions)
        case .freed, .cleaned, .merged, .restored, .lost, .rewind, .checkLog, .registerAnswer, .mailboxAnswer: break
        }
    }

    /// Encodes and decodes the message, as a correct peer would.
    private func transmitted(_ message: PeerMessage, in shell: inout FuzzShell) -> PeerMessage {
        var writer = ByteWriter()
        PeerMessageCodec.write(message, to: &writer)
        shell.outputBytes += writer.count
        return readBack(message) { try PeerMessageCodec.read(writer.bytes, in: 0..<writer.count) }
    }
}
