import Foundation

/// A disk in memory with a known size for a node's data directory. It can be filled to the last byte.
package final class SmallDisk {
    package let path: String
    private let mebibytes: Int
    private var isMounted = false

    /// Describes a disk; ``open()`` mounts it.
    package init(path: String, mebibytes: Int) {
        self.path = path
        self.mebibytes = mebibytes
    }

    /// Mounts the disk. Throws if this machine does not allow it.
    package func open() async throws {
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        try await Program.run(["mount", "-t", "tmpfs", "-o", "size=\(mebibytes)m,mode=700", "roost-nemesis", path])
        isMounted = true
    }

    /// Fills the disk except for `spare` bytes.
    package func fill(spare: Int) async throws {
        let free = try freeBytes()
        guard free > spare else { return }
        // `fallocate` reports a failure after it has taken all available space, which is fine here.
        _ = try await Program.finish(["fallocate", "-l", "\(free - spare)", ballast])
    }

    /// Frees the space again.
    package func free() throws {
        if FileManager.default.fileExists(atPath: ballast) { try FileManager.default.removeItem(atPath: ballast) }
    }

    /// Unmounts the disk.
    package func close() async {
        guard isMounted else { return }
        do {
            try await Program.run(["umount", path])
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
