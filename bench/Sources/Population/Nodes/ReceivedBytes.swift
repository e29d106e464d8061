import RoostPrograms

/// The bytes that a process has received over TCP, as the kernel counts them: with framing and TLS.
struct ReceivedBytes {
    /// The kernel forgets a closed connection, so each keeps its last count here.
    private var byConnection: [[Substring]: Int] = [:]

    var total: Int { byConnection.values.reduce(0, +) }

    mutating func update(of process: ServerProcess) async throws {
        for line in try await ReceivedBytes.connections() where line.contains("pid=\(process.pid),") {
            guard let count = line.firstMatch(of: /bytes_received:(\d+)/).flatMap({ Int($0.output.1) }) else {
                continue
            }
            // The state and two queues come before the two addresses.
            byConnection[Array(line.split(separator: " ").dropFirst(3).prefix(2))] = count
        }
    }

    static func connections() async throws -> [Substring] {
        let outcome = try await Program.finish([
            "env", "ss", "--tcp", "--info", "--numeric", "--processes", "--oneline",
        ])
        guard outcome.code == 0 else {
            throw BenchFailure("the phase join needs the program ss: install iproute2\n\(outcome.printed)")
        }
        return outcome.printed.split(separator: "\n")
    }
}
