/// The history that a browser sends to this device after it has linked it. The client takes it by itself, and goes on
/// after a restart. Its messages cause no events.
public struct IncomingHistory: Codable, Equatable, Sendable {
    enum Stage: String, Codable {
        case offered = ""
        case messages, files, full, done, expired
    }

    /// The device that sends it.
    public let device: RoostClient.Device.ID
    /// How many of its messages have arrived.
    public internal(set) var messages: Int = 0
    /// How many it has; 0 while the other device uploads them.
    public internal(set) var allMessages: Int = 0
    /// How many of its files have a copy here. They come only after ``KeptFiles/start(defaultBudget:)``.
    public internal(set) var files: Int = 0
    /// How many files the other device has.
    public internal(set) var allFiles: Int = 0
    var stage: Stage = .offered

    /// Whether nothing more will come.
    public var hasEnded: Bool { stage == .done || stage == .expired }

    /// Whether all messages and files are here.
    public var isWhole: Bool { stage == .done && messages == allMessages && files == allFiles }

    /// The transfers that are not dismissed. It needs no network.
    public static func all(of client: RoostClient) async throws(RoostClient.Failure) -> [IncomingHistory] {
        try await client.read { @Sendable in try HistoryIntake.jobs(in: $0).filter { !$0.isDismissed }.map(\.progress) }
    }

    /// The person has seen how it has ended.
    public func dismiss(in client: RoostClient) async throws(RoostClient.Failure) {
        try await client.read { @Sendable history in
            for var job in try HistoryIntake.jobs(in: history) where job.progress == self && hasEnded {
                job.isDismissed = true
                try HistoryIntake.put(job, in: history)
            }
        }
    }
}
