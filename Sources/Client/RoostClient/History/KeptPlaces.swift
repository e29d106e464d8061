import Foundation
import GRDB
import RoostEncryption

/// Ids for messages that have no line while they wait for their repair. The history is ordered by id.
package struct KeptPlaces {
    private let history: History

    package init(_ history: History) { self.history = history }

    package func keep(_ hash: MessageID, _ arrival: Arrival) throws {
        // SQLite gives out only ids above this counter, and adds its row with the first message.
        if try history.run("UPDATE sqlite_sequence SET seq = seq + 1 WHERE name = 'message'") == 0 {
            try history.run("INSERT INTO sqlite_sequence VALUES ('message', 1)")
        }
        let id: Int64? = try history.numbers("SELECT seq FROM sqlite_sequence WHERE name = 'message'").first
        try history.setValue(id, named: name(hash, arrival))
    }

    func take(_ hash: MessageID?, _ arrival: Arrival) throws -> Int64? {
        guard let hash, let id = try history.value(Int64.self, named: name(hash, arrival)) else { return nil }
        try history.setValue(nil, named: name(hash, arrival))
        return id
    }

    private func name(_ hash: MessageID, _ arrival: Arrival) -> String { "place \(arrival.key(of: hash))" }
}

extension Arrival {
    /// Names a message in a setting. Anybody can copy a hash into another conversation.
    func key(of hash: MessageID) -> String { "\(conversation) \(author) \(hash.data.base64EncodedString())" }
}
