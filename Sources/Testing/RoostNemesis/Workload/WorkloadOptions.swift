import RoostCore

/// The settings of the workload.
package struct WorkloadOptions: Codable, Sendable {
    /// The number of users. Each one sends to the next and reads from the previous one.
    package var pairs = 40
    /// The maximum of messages of one pair that wait for `sent`.
    package var window = 16
    /// The length of a message.
    package var bytes = 200
    /// Messages a second of all pairs together; 0 for as many as the windows allow.
    package var rate = 4000
    /// One reader in this many has no watermark.
    package var forgetfulEvery = 5

    /// Creates the default settings.
    package init() {}

    /// The maximum of undelivered messages of one pair: half of a contact's share, so that a reader who is away does
    /// not use it up.
    static let undeliveredMax = Limits.contactMessagesMax / 2
    /// The same limit in bytes.
    static let undeliveredBytesMax = Limits.contactBytesMax / 2

    /// Whether this user goes offline again and again. Only an account without a session leaves the nodes' memory.
    func takesNaps(_ pair: Int) -> Bool { pair % 4 == 1 }

    func isForgetful(_ pair: Int) -> Bool {
        forgetfulEvery > 0 && pair % forgetfulEvery == forgetfulEvery - 1
    }
}
