/// The costs of the client library. Times are in milliseconds.
struct ClientReport: Report {
    struct Times: Encodable {
        let median: Double
        let p99: Double
        /// The CPU time of this process for each repetition.
        let cpu: Double

        init(repeating count: Int, _ body: () async throws -> Void) async rethrows {
            let before = ServerProcess.ownCPUSeconds()
            var times: [Double] = []
            for _ in 0..<count {
                let start = ContinuousClock.now
                try await body()
                times.append(start.duration(to: .now).seconds * 1000)
            }
            cpu = (ServerProcess.ownCPUSeconds() - before) * 1000 / Double(count)
            times.sort()
            median = times[count / 2]
            p99 = times[count * 99 / 100]
        }

        var text: String { "median \(decimal(median, 2)) ms, p99 \(decimal(p99, 2)) ms, CPU \(decimal(cpu, 2)) ms" }
    }

    let messages: Int
    let addedBytes: Int
    let encrypted: Times
    let plain: Times
    let bare: Times
    let receivingCPU: Double
    let history: Int
    let opening: Times
    let searching: Times
    let scrubbing: Times

    var text: String {
        """
        \(messages) messages of \(ClientRun.text.utf8.count) bytes, one after the other; each person has one device
          bytes that encryption adds:              \(addedBytes)
          send to sent, encrypted:                 \(encrypted.text)
          not encrypted, with the same database:   \(plain.text)
          not encrypted, without a database:       \(bare.text)
          decrypt and store one of a backlog:      CPU \(decimal(receivingCPU, 2)) ms
        \(history) stored messages in \(ClientRun.conversations) conversations, files in the page cache
          open, list conversations, read a page:   \(decimal(opening.median, 1)) ms (target: 200 ms)
          search:                                  \(decimal(searching.median, 1)) ms
          delete one, remove its traces and close: \(decimal(scrubbing.median, 1)) ms
        """
    }
}
