/// A history on its way between this device and another one of the account. It goes on after a restart, and at its end
/// both compare their counts. The messages that arrive cause no events.
public struct HistoryTransfer: Codable, Equatable, Sendable {
    enum Stage: String, Codable {
        case offered = ""
        case messages, files, full, done, expired
    }

    /// What the sending device has uploaded.
    struct Head: Codable {
        var parts: [BackupFormat.Part]
        var messages: Int
        var files: [String]
    }

    /// The other device.
    public let device: RoostClient.Device.ID
    /// Whether this device sends.
    public let isOutgoing: Bool
    /// How many messages have arrived.
    public internal(set) var messages: Int = 0
    /// How many there are. The number is not final while they are uploaded.
    public internal(set) var allMessages: Int = 0
    /// How many files have a copy on the receiving device. They come only after ``KeptFiles/start(defaultBudget:)``.
    public internal(set) var files: Int = 0
    /// How many files have a copy on the sending device.
    public internal(set) var allFiles: Int = 0
    var stage: Stage = .offered
    var isDismissed: Bool = false

    /// Whether nothing more will come.
    public var hasEnded: Bool { stage == .done || stage == .expired }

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

    /// Hides a transfer that has ended, or gives up one that this device sends.
    public func dismiss(in client: RoostClient) async throws(RoostClient.Failure) {
        try await client.read { @Sendable history in
            if isOutgoing { return try HistoryHandover.end(to: device, in: history) }
            for var job in try HistoryIntake.jobs(in: history) where job.progress == self && hasEnded {
                job.progress.isDismissed = true
                try HistoryIntake.put(job, in: history)
            }
        }
    }
}
