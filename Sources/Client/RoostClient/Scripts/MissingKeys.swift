import RoostCore
import RoostDevice
import RoostEncryption

/// A recipient whose account has never been used with an app that encrypts.
package enum MissingKeys {
    /// Why messages to this conversation wait; `nil` unless the nodes have said that it has no keys.
    package static func reason(for conversation: String, in client: isolated RoostClient) -> String? {
        guard let user = UserName(conversation), client.machine?.encryption.hasNoKeys(user) == true else { return nil }
        return "\(user) has no keys yet: that account has never logged in with an app that encrypts"
    }
}
