import Logging
import RoostCore
import RoostMembership
import RoostTransport

/// Converts between datagrams and the bytes on the network, which are sealed if the node has a cluster key. It counts
/// what it drops. It outlives a socket that is opened again, and belongs to the control shell's loop.
final class GossipCodec {
    private let keys: TransportKeys
    private let counters: NodeCounters
    private let logger: Logger
    private var cipher: GossipCipher
    private var repeated = RepeatedMessageFilter()

    init(keys: TransportKeys, counters: NodeCounters, logger: Logger) {
        self.keys = keys
        self.counters = counters
        self.logger = logger
        var generator = SystemRandomNumberGenerator()
        cipher = GossipCipher(sender: .random(using: &generator))
    }

    func encode(_ datagram: GossipDatagram) -> [UInt8] {
        guard let keyring = keys.keyring else { return datagram.encode() }
        return cipher.seal(datagram.encode(), with: keyring)
    }

    func decode(_ bytes: [UInt8], from sender: IPEndpoint) -> GossipDatagram? {
        do {
            if let keyring = keys.keyring { return try GossipDatagram(decoding: cipher.open(bytes, with: keyring)) }
            guard GossipCipher.isSealed(bytes) else { return try GossipDatagram(decoding: bytes) }
            drop("unknownKey", "it is sealed: give this node the --cluster-key of the others", sender)
        } catch let refusal as GossipCipher.Refusal {
            switch refusal {
            case .notSealed:
                drop("notSealed", "it is not sealed: if its sender is a node, give it the --cluster-key", sender)
            case .unknownKey(let id):
                drop("unknownKey", "it needs cluster key \(id): copy the same key file to all nodes", sender)
            case .forged:
                drop("forged", "it is forged or damaged: check who can reach the peer port", sender)
            case .replayed:
                drop("replayed", "it was replayed, or the network has duplicated it", sender)
            }
        } catch {
            counters.datagramDropped("malformed")
        }
        return nil
    }

    private func drop(_ reason: String, _ text: @autoclosure () -> String, _ sender: IPEndpoint) {
        counters.datagramDropped(reason)
        // Once for each reason, not for each sender: anybody can forge the source of a datagram.
        guard repeated.shouldLog(reason, now: .now) else { return }
        logger.warning("dropped a datagram because \(text())", metadata: ["address": "\(sender)"])
    }
}
