import RoostCore
import RoostEncryption

/// A history on its way between this device and another one of the account. It goes on after a restart, and at its end
/// both compare their counts. The messages that arrive cause no events.
public struct HistoryTransfer: Codable, Equatable, Sendable {
    enum Stage: String, Codable {
        case offered = ""
        case messages, files, full, done, expired, stopped
    }

    /// What the sending device has uploaded.
    struct Head: Codable {
        var parts: [BackupFormat.Part]
        var messages: Int
        var files: [String]
        var lifetimes: [Lifetime]?
    }

    struct Lifetime: Codable {
        let chat: String
        let lifetimeS: UInt32
    }

    /// The other device.
    public let device: RoostClient.Device.ID
    /// Whether this device sends.
    public let isOutgoing: Bool
    /// How many messages have arrived.
    public internal(set) var messages: Int = 0
    /// How many of those the receiving device has not taken, because they were deleted there. Tell the person.
    public internal(set) var deleted: Int = 0
    /// How many messages there are. The number is not final while they are uploaded.
    public internal(set) var allMessages: Int = 0
    /// How many files have a copy on the receiving device. The transfer waits for ``KeptFiles/start(defaultBudget:)``.
    public internal(set) var files: Int = 0
    /// How many files have a copy on the sending device.
    public internal(set) var allFiles: Int = 0
    var stage: Stage = .offered
    var isDismissed: Bool = false

    /// Whether nothing more will come.
    public var hasEnded: Bool { [.done, .expired, .stopped].contains(stage) }

    /// Whether all messages and files have arrived.
    public var isWhole: Bool { stage == .done && messages == allMessages && files == allFiles }

    /// Whether files wait for room on the receiving device.
    public var needsRoom: Bool { stage == .full }

    /// Sends this device's history to a linked one, which takes what it lacks. Returns at once. Devices of release 0.7
    /// do not answer.
    public static func begin(to device: RoostClient.Device.ID, from client: RoostClient)
        async throws(RoostClient.Failure)
    {
        try await HistoryHandover.begin(to: device, client)
    }

    /// The transfers that are not dismissed. It needs no network.
    public static func all(of client: RoostClient) async throws(RoostClient.Failure) -> [HistoryTransfer] {
        try await client.read { @Sendable (history: History) -> [HistoryTransfer] in
            try HistoryIntake.jobs(in: history).map(\.progress) + HistoryHandover.progress(in: history)
        }.filter { !$0.isDismissed }
    }

    /// Hides a transfer that has ended. Gives up an open one, and tells the other device. What has arrived stays.
    public func dismiss(in client: RoostClient) async throws(RoostClient.Failure) {
        if isOutgoing { try await HistoryHandover.end(self, client) } else { try await HistoryIntake.end(self, client) }
    }

    /// Whether dismissing it applies to the stored one, which may have taken its place.
    func covers(_ stored: HistoryTransfer) -> Bool { stored.device == device && (stored.hasEnded || !hasEnded) }

    static func isOther(_ device: UInt64, _ client: isolated RoostClient) throws(RoostClient.Failure) -> Bool {
        let readers: [DeviceID] = try client.ownChain().readers.map(\.id)
        return device != client.deviceID && readers.contains(DeviceID(device))
    }

    /// Call it after a connection, and when the account's devices have changed.
    static func wake(_ client: isolated RoostClient) {
        HistoryIntake.wake(client)
        HistoryHandover.wake(client)
    }
}
