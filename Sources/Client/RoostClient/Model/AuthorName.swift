import Foundation
import RoostCore
import RoostDevice
import RoostEncryption

/// How an author is named for people.
package enum AuthorName {
    /// A name that was given out again belongs to its new holder, so the former one gets a mark.
    package static func of(_ message: RoostClient.Message, in client: isolated RoostClient) -> String {
        guard !message.isOwn, let name = Address(message.author),
            let release = client.machine?.encryption.releaseTime(of: name),
            message.time < Date(milliseconds: Int64(remote: release))
        else { return message.author }
        return "\(message.author) (deleted account)"
    }
}
