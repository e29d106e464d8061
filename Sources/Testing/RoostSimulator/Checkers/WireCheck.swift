import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostPeerCodec
import RoostServerCore

/// What nodes send and log can be read again, and stays within its limits (I10).
package struct WireCheck: Witness {
    let journal: Journal

    package init(journal: Journal) { self.journal = journal }

    /// The message after encoding and decoding: every message passes through the wire format.
    func roundTrip(_ message: PeerMessage) -> PeerMessage {
        var writer = ByteWriter()
        PeerMessageCodec.write(message, to: &writer)
        return compare(message, with: try PeerMessageCodec.read(writer.bytes, in: 0..<writer.count))
    }

    func roundTrip(_ datagram: GossipDatagram, from: SimulatedNode, to: SimulatedNode) -> GossipDatagram? {
        let bytes = datagram.encode()
        check(bytes.count, limit: Limits.gossipDatagramBytesMax, "bytes in a datagram of n\(from.index)")
        let sealed = from.gossipCipher.seal(bytes, with: SimulatedNode.keyring)
        return journal.require(
            try GossipDatagram(decoding: to.gossipCipher.open(sealed, with: SimulatedNode.keyring)), .wire,
            "a datagram of n\(from.index) is not readable")
    }

    func checkHello(_ hello: PeerHello) {
        var writer = ByteWriter()
        PeerFrame.write(.hello(hello), to: &writer)
        _ = compare(.hello(hello), with: try PeerFrame.read(writer.bytes, in: PeerFrame.lengthBytes..<writer.count))
    }

    private func compare<Value: Equatable>(_ value: Value, with decoded: @autoclosure () throws -> Value) -> Value {
        let back: Value = journal.require(try decoded(), .wire, "the wire does not carry \(value)") ?? value
        if back != value { violate(.wire, "the wire changed \(value) to \(back)") }
        return back
    }

    /// Until the upgrade is final, the former release must be able to read each log.
    func checkFormats(_ records: [LogRecord], on index: Int) {
        guard records.contains(where: { $0.isBundle || $0.kind == ReplicaRecord.Kind.sharing.rawValue }) else { return }
        violate(.wire, "n\(index) logs a new kind of record before the cluster has its version")
    }

    /// An outdated or copied directory must stay silent: no peer gets data about users from it, or a vote.
    func checkForeignNode(_ frame: PeerFrame, from node: SimulatedNode) {
        guard let foreignDirectory = node.foreignDirectory else { return }
        switch frame {
        case .message(let message):
            violate(.directories, "n\(node.index), \(foreignDirectory.rawValue), says \(message)")
        case .control(.epochPromised), .control(.epochAccepted):
            violate(.directories, "n\(node.index), \(foreignDirectory.rawValue), votes on the next ring")
        case .control, .hello, .ping, .pong, .question, .relayed:
            break
        }
    }

    package func checkFrameLimit(_ bytes: Int, from node: Int) {
        check(bytes, limit: Limits.peerFrameBytesMax, "bytes in a frame of n\(node)")
    }

    func checkLinkLimit(_ bytes: Int, from node: Int) {
        check(bytes, limit: Limits.peerOutboundBytesMax, "bytes waiting in a link of n\(node)")
    }

    /// A client never gets more unacknowledged messages than its window allows.
    package func checkWindow(of person: Person) {
        let window: Int = person.window == 0 ? Limits.windowDefault : person.window
        check(person.inFlight, limit: window, "messages in flight to \(person.user)")
    }

    private func check(_ value: Int, limit: Int, _ what: @autoclosure () -> String) {
        if value > limit { violate(.limits, "\(value) \(what()), at most \(limit) are allowed") }
    }
}
