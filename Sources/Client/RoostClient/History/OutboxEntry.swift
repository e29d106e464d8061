import Foundation
import GRDB
import RoostEncryption

/// A payload that is not sent yet.
///
/// Readers know a message by the hash of its encrypted payload, which can change until it is sent. So a reply, edit,
/// deletion or reaction refers to the local id of its target, and gets the hash later.
struct OutboxEntry {
    let id: Int64
    let conversation: String
    /// With the target's hash if that is known.
    let content: Content
    /// The entry of the history that shows it.
    let message: RoostClient.Message.ID?
    let target: RoostClient.Message.ID?
    let waitsForTarget: Bool
    let draft: UInt64?
    let origin: String?
    let originNumber: Int64?

    init(_ row: Row) {
        id = row["id"]
        conversation = row["conversation"]
        message = row["message"]
        target = row["target"]
        draft = row["draft"]
        origin = row["origin"]
        originNumber = row["originNumber"]
        let hash = MessageID(column: row["targetHash"])
        let stored = Content(Array(row["content"] as Data))
        content = hash.map(stored.about) ?? stored
        waitsForTarget = target != nil && hash == nil
    }
}

extension MessageID {
    /// Takes the place of a hash that is not known yet.
    package static let pending = MessageID(ofPayload: [])
}

extension Content {
    /// The same content with another target.
    func about(_ hash: MessageID) -> Content {
        switch self {
        case .edit(_, let text): return .edit(hash, text)
        case .deletion(_, let author): return .deletion(hash, author: author)
        case .reaction(_, let text): return .reaction(hash, text)
        default:
            var reply = self
            reply.marks?.about = hash
            return reply
        }
    }
}
