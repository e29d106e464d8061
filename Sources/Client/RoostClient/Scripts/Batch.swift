import Foundation
import RoostConnection
import RoostCore
import RoostEncryption

/// A text and files that another process has written down. The client takes them in one transaction and under a name,
/// so a process that ends at any moment neither loses nor repeats them.
package struct Batch: Codable, Sendable {
    package typealias Failure = RoostClient.Failure

    /// What the text has to do with an earlier message.
    package enum Link: Codable, Sendable {
        case reply(to: RoostClient.Message.ID)
        case reaction(to: RoostClient.Message.ID)
    }

    /// All of it is sent, unless there is a reason.
    package struct End: Sendable {
        package let reason: String?
        package let messages: [RoostClient.Message.ID]
        let failures: [RoostClient.FailedSend]
    }

    /// A user's name, a group's id, or `#` and a group's name. The client takes only the first two.
    package var recipient: String
    package let text: String?
    /// The paths of the files, as the person knows them.
    package let files: [String]
    package let removesMetadata: Bool
    package var link: Link?

    /// Refuses what no client would take.
    package init(
        to recipient: String, isGroupName: Bool = false, text: String?, files: [String], removesMetadata: Bool
    ) throws(Failure) {
        self.recipient = isGroupName ? "#\(recipient)" : try RoostClient.address(recipient).text
        self.text = text
        self.files = files
        self.removesMetadata = removesMetadata
        guard files.count <= FileExchange.waitingMax else {
            throw .invalid(reason: "too many files: send at most \(FileExchange.waitingMax) at once")
        }
        if let text { try Batch.checkLength(of: text) }
    }

    /// `room` bytes must stay free, for marks such as that of a reply.
    package static func checkLength(of text: String, room: Int = 0) throws(Failure) {
        let length: Int
        do {
            length = try Content.text(text).json().count
        } catch {
            throw .tooLong
        }
        guard length + room <= EncryptedSession.contentBytesMax else { throw .tooLong }
    }
}
