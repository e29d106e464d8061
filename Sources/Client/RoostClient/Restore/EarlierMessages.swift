import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Messages that the account had got before this device was linked. It does not show them when they are sent again.
///
/// They are not in the table `payload`: a chat backup may still bring them, and only their author may name them.
struct EarlierMessages {
    private static let startName: String = "unlistedAt"

    private let history: History

    init(_ history: History) { self.history = history }

    /// The device connects, and is not linked yet. It does not know the nodes' clock.
    func noteStart() throws { try history.setValue(history.now, named: EarlierMessages.startName) }

    func contains(_ hash: MessageID, _ arrival: Arrival) throws -> Bool {
        try history.value(Bool.self, named: name(hash, arrival)) != nil
    }

    func receive(_ turn: SecondTurn, _ arrival: Arrival) throws {
        guard let local = try history.value(Int64.self, named: EarlierMessages.startName) else { return }
        let start: Int64 = try local + history.nodeTime - history.now
        var hasReached: Bool = arrival.author == history.user
        for message in turn.messages {
            if try isKnown(message.id, arrival) {
                // The older ones came before it, unless a rewind had left holes.
                if start < turn.restoredAtMs { hasReached = true }
            } else if hasReached || message.isDelivered, message.sentAtMs < start {
                try history.setValue(true, named: name(message.id, arrival))
            }
        }
    }

    /// A line that waits for the message counts too, so that the copy fills it.
    private func isKnown(_ hash: MessageID, _ arrival: Arrival) throws -> Bool {
        try history.hasRead(hash) || contains(hash, arrival)
            || !history.rows("SELECT 1 FROM message WHERE hash = ? AND author = ?", [hash.data, arrival.author]).isEmpty
    }

    private func name(_ hash: MessageID, _ arrival: Arrival) -> String {
        "earlier \(arrival.conversation) \(arrival.author) \(hash.data.base64EncodedString())"
    }
}
