import Logging
import RoostLog
import RoostServerCore
import RoostStorage

/// The log of a node that does not run, open for writing.
struct StoppedLog: Sendable {
    /// The bodies of all bundles that it had when it was opened, live or dead.
    let bundleBytes: Int
    private let directory: DataDirectory
    private let log: LogService

    init(dataDirectory path: String) throws {
        directory = try DataDirectory.open(path)
        var bytes = 0
        log = try LogService.open(
            directory, options: LogOptions(shardCount: 1, freeBytesMin: 1), logger: Logger(label: "population"),
            replay: { if $0.kind == LogFormat.bundleKind { bytes += $0.bodyBytes } }, completions: { _, _ in })
        bundleBytes = bytes
    }

    /// Waits while the log's queue is full.
    func append(_ records: [LogRecord]) async throws {
        let start = ContinuousClock.now
        while !log.append(records, durability: .lazy, shard: 0, token: 0) {
            guard start.duration(to: .now) < .seconds(300) else {
                throw BenchFailure("the log in \(directory.path) takes no more records: check the free disk space")
            }
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    /// Returns when everything is on disk.
    func close() {
        log.close()
        directory.close()
    }
}
