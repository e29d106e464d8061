import Glibc
import NIOCore

/// A datagram socket to a supervisor. Sending never waits.
final class NotifySocket: Sendable {
    private let descriptor: Int32
    private let path: [UInt8]

    /// Opens a socket that sends to a path, or to an abstract address that begins with `@`.
    init(to name: String) throws(IOError) {
        let path: [UInt8] = name.first == "@" ? [0] + Array(name.utf8.dropFirst()) : Array(name.utf8)
        guard path.count <= MemoryLayout.size(ofValue: sockaddr_un().sun_path) else {
            throw IOError(errnoCode: ENAMETOOLONG, reason: "NOTIFY_SOCKET")
        }
        // It stays open, because clients may later use up all file descriptors.
        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
        guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: "socket") }
        self.path = path
        self.descriptor = descriptor
    }

    deinit {
        close(descriptor)
    }

    /// Sends one datagram. Each names the address, because a supervisor that restarts may bind it again.
    func send(_ text: String) throws(IOError) {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
        let code: Int32 = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { target in
                sendto(descriptor, text, text.utf8.count, Int32(MSG_NOSIGNAL), target, length) < 0 ? errno : 0
            }
        }
        guard code == 0 else { throw IOError(errnoCode: code, reason: "sendto") }
    }
}
