import Foundation

/// A directory that a node will use, and create if necessary. Looking at it changes nothing.
package struct PlannedDirectory {
    /// The directory itself, or the nearest one above it that exists.
    package let existing: String

    package init(_ path: String) {
        var path = path.hasPrefix("/") ? path : "./" + path
        while access(path, F_OK) != 0, errno == ENOENT, let slash = path.lastIndex(of: "/") {
            path = String(path[..<slash])
        }
        existing = path + "/"
    }

    /// The size of its disk; `nil` if the system does not tell it.
    var diskBytes: Double? {
        var disk = statvfs()
        return statvfs(existing, &disk) == 0 ? Double(disk.f_blocks) * Double(disk.f_frsize) : nil
    }

    /// Why this process cannot write there; `nil` if it can.
    package var obstacle: String? {
        guard access(existing, W_OK | X_OK) != 0 else { return nil }
        let code = errno
        return String(cString: strerror(code)) + (code == EROFS ? ". Under systemd, add it to ReadWritePaths=" : "")
    }
}
