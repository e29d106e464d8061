/// A change of the account that this device has not made. If the person has not made it either, a thief has.
public struct AccountWarning: Codable, Hashable, Sendable, CustomStringConvertible {
    /// The device that has logged in without being linked; `nil` for another change.
    public let device: RoostClient.Device.ID?
    /// Tells one new password from the next.
    let passwordMark: String?
    /// The recovery code that another device has ended without making a new one.
    public internal(set) var endedCode: RoostClient.Device.ID?

    /// An English sentence for the person.
    public var description: String {
        if let device { return "device \(device) has logged in to your account, and is not linked" }
        return endedCode == nil
            ? "your password was changed, and not on this device"
            : "another device has ended your recovery code: no backup is saved, and the last ones go after 14 days"
    }
}

/// New passwords, new logins and the end of the recovery code. A loop begins with the warnings that are not dismissed,
/// and ends with the client.
///
/// ```swift
/// let warnings = AccountWarnings(of: client)
/// for try await warning in warnings {
///     print(warning)
///     try await warnings.dismiss(warning)
/// }
/// ```
public struct AccountWarnings: AsyncSequence, AsyncIteratorProtocol, Sendable {
    private let client: RoostClient
    private var seen: Set<AccountWarning> = []

    /// The warnings of a client's account.
    public init(of client: RoostClient) { self.client = client }

    /// Begins a loop.
    public func makeAsyncIterator() -> AccountWarnings { self }

    /// Waits for the next warning.
    public mutating func next() async throws(RoostClient.Failure) -> AccountWarning? {
        guard let warning = try await AccountWatch.warning(besides: seen, of: client) else { return nil }
        seen.insert(warning)
        return warning
    }

    /// The person has seen a warning.
    public func dismiss(_ warning: AccountWarning) async throws(RoostClient.Failure) {
        try await AccountWatch.change(of: client) { $0.dismiss(warning) }
    }

    /// Those that no script has printed. They stay for the chat.
    package func takeNew() async throws(RoostClient.Failure) -> [AccountWarning] {
        await AccountWatch.settle(client)
        return try await AccountWatch.change(of: client) { $0.takeNew() }
    }
}
