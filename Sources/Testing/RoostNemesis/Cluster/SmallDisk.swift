import Foundation

/// A disk in memory with a known size for a node's data directory. It can be filled to the last byte.
package struct SmallDisk: Sendable {
    let path: String

    /// Mounts a disk. Throws if this machine does not allow it.
    init(path: String, mebibytes: Int) async throws {
        self.path = path
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        try await Command.run(["mount", "-t", "tmpfs", "-o", "size=\(mebibytes)m,mode=700", "roost-nemesis", path])
    }

    /// Fills the disk except for `spare` bytes.
    package func fill(spare: Int) async throws {
        let free = try freeBytes()
        guard free > spare else { return }
        // `fallocate` reports a failure after it has taken all available space, which is fine here.
        _ = try await Command.finish(["fallocate", "-l", "\(free - spare)", ballast])
    }

    /// Frees the space again.
    package func free() throws {
        if FileManager.default.fileExists(atPath: ballast) { try FileManager.default.removeItem(atPath: ballast) }
    }

    /// Unmounts the disk.
    func close() async {
        do {
            try await Command.run(["umount", path])
        } catch {
            print("left behind: \(error)")
        }
    }

    private var ballast: String { "\(path)/ballast" }

    private func freeBytes() throws -> Int {
        let attributes = try FileManager.default.attributesOfFileSystem(forPath: path)
        guard let free = attributes[.systemFreeSize] as? NSNumber else {
            throw NemesisError.unreadable(what: "the free space of \(path)")
        }
        return free.intValue
    }
}
