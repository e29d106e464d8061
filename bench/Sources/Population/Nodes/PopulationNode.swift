import Foundation
import NIOHTTP1
import RoostConnection
import RoostOperator

/// A node of the scripts in `cluster`, seen through the files in its directory.
struct PopulationNode: Sendable {
    let name: String
    let directory: String
    let address: NodeAddress

    var dataDirectory: String { "\(directory)/data" }
    var logText: String { ServerProcess.textIfThere("\(directory)/log") ?? "" }

    /// Its process; `nil` if that has ended.
    var running: ServerProcess? {
        guard let text = ServerProcess.textIfThere("\(directory)/pid"), let pid = Int(text.prefix { $0 != " " }) else {
            return nil
        }
        let process = ServerProcess(pid: pid, name: name)
        return process.nodeName == name ? process : nil
    }

    func process() throws -> ServerProcess {
        guard let running else {
            let end = logText.split(separator: "\n").suffix(20).joined(separator: "\n")
            throw BenchFailure("\(name) has ended. The last lines of \(directory)/log:\n\(end)")
        }
        return running
    }

    /// Whether a process still holds the data directory. An ending one does so after its command line is gone.
    var isLocked: Bool {
        let file = open("\(dataDirectory)/lock", O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return false }
        defer { close(file) }
        return flock(file, LOCK_EX | LOCK_NB) != 0
    }

    func answers(_ path: String) async -> Bool {
        do {
            return try await NodeResources(address).request(.GET, path).isSuccess
        } catch {
            return false
        }
    }

    func metrics() async throws -> MetricsPage {
        try await MetricsPage(of: LocalNode(directory: dataDirectory).access)
    }

    /// The same; `nil` while the node starts or ends.
    func metricsIfAnswering() async -> MetricsPage? {
        do {
            return try await metrics()
        } catch {
            return nil
        }
    }

    /// A resource of its admin port; `nil` if it does not answer with success.
    func report<Value: Decodable & Sendable>(_ path: String) async -> Value? {
        do {
            let json = try await LocalNode(directory: dataDirectory).access.resources.get(path)
            return try JSONDecoder().decode(Value.self, from: Data(json))
        } catch {
            return nil
        }
    }

    /// The length of each segment, by its path.
    var segments: [String: Int] {
        var lengths: [String: Int] = [:]
        for name in ServerProcess.directory("\(dataDirectory)/log") where name.hasSuffix(".segment") {
            var status = stat()
            let path = "\(dataDirectory)/log/\(name)"
            if lstat(path, &status) == 0 { lengths[path] = Int(status.st_size) }
        }
        return lengths
    }

    /// Removes its segments from the kernel's cache, so that the next reads go to the disk.
    func dropCachedPages() {
        for path in segments.keys {
            let file = open(path, O_RDONLY | O_CLOEXEC)
            guard file >= 0 else { continue }
            posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED)
            close(file)
        }
    }
}
