import Glibc

/// The small files in `/proc` and `/sys`. They report no size, and reading them waits for no disk.
package enum KernelFile {
    private static let bytesMax: Int = 4096

    /// The beginning of the file; empty if it cannot be read.
    package static func text(_ path: String) -> String {
        let file: Int32 = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return "" }
        defer { close(file) }
        return String(unsafeUninitializedCapacity: bytesMax) { max(0, read(file, $0.baseAddress, bytesMax)) }
    }
}
