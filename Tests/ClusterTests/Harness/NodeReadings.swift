import Foundation
import RoostConnection
import RoostNemesis
import RoostPrograms
import Testing

/// What a test can measure at a running node. None of it depends on the machine's speed.
extension ClusterNode {
    var processID: Int32 {
        get throws { try #require(program).id }
    }

    /// Sends SIGSTOP, and waits for its effect. Until one thread gets a core and takes the signal, the others work on.
    func freeze() async throws {
        signal(SIGSTOP)
        let threads = "/proc/\(try processID)/task"
        try await wait(for: "all threads of \(name) to stop") {
            try FileManager.default.contentsOfDirectory(atPath: threads).allSatisfy {
                (try? String(contentsOfFile: "\(threads)/\($0)/stat", encoding: .utf8))?.contains(") T ") == true
            }
        }
    }

    /// The sum of a metric over all its labels.
    func metric(_ name: String) async throws -> Double {
        let lines = String(decoding: try await operators().get("/metrics"), as: UTF8.self).split(separator: "\n")
        return lines.filter { $0.hasPrefix("\(name) ") || $0.hasPrefix("\(name){") }
            .compactMap { $0.split(separator: " ").last.flatMap { Double($0) } }.reduce(0, +)
    }

    func residentBytes() throws -> Int {
        try #require(ClusterNode.field("VmRSS", of: "/proc/\(try processID)/status")) * 1024
    }

    func cpuTime() throws -> Duration {
        var (clock, time) = (clockid_t(), timespec())
        try #require(clock_getcpuclockid(try processID, &clock) == 0 && clock_gettime(clock, &time) == 0)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }

    /// How often its event loops have gone to sleep.
    func wakeUps() throws -> Int {
        try sum("voluntary_ctxt_switches", of: "status", inEventLoops: true)
    }

    /// The write calls of its other threads. The log's thread makes some for each sync.
    func diskWrites() throws -> Int {
        try sum("syscw", of: "io", inEventLoops: false)
    }

    private func sum(_ name: String, of file: String, inEventLoops: Bool) throws -> Int {
        let folder = "/proc/\(try processID)/task"
        return try FileManager.default.contentsOfDirectory(atPath: folder)
            .filter { ClusterNode.text("\(folder)/\($0)/comm").hasPrefix("NIO-ELT") == inEventLoops }
            .compactMap { ClusterNode.field(name, of: "\(folder)/\($0)/\(file)") }.reduce(0, +)
    }

    private static func field(_ name: String, of path: String) -> Int? {
        let line = text(path).split(separator: "\n").first { $0.hasPrefix("\(name):") }
        return line?.split(whereSeparator: \.isWhitespace).dropFirst().first.flatMap { Int($0) }
    }

    /// A thread of a pool may have ended meanwhile.
    private static func text(_ path: String) -> String {
        String(decoding: (try? FileHandle(forReadingAtPath: path)?.readToEnd()) ?? Data(), as: UTF8.self)
    }
}
