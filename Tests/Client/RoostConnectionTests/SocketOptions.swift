import Foundation

/// The options of a socket of this process.
///
/// `TCP_NODELAY` at the level of the socket is `SO_DEBUG`, which only root may set. The tests may run as root, so they
/// read the options back.
struct SocketOptions: Hashable {
    let isDebugging: Bool
    let isUndelayed: Bool

    static let unprivileged = SocketOptions(isDebugging: false, isUndelayed: true)

    static func ofConnections(to port: Int) -> Set<SocketOptions> {
        let descriptors = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
        return Set(
            descriptors.compactMap { Int32($0) }.compactMap { socket in
                guard peerPort(of: socket) == port else { return nil }
                let options = SocketOptions(
                    isDebugging: isSet(socket, SOL_SOCKET, SO_DEBUG),
                    isUndelayed: isSet(socket, Int32(IPPROTO_TCP), TCP_NODELAY))
                // Another test may have got the descriptor meanwhile.
                return peerPort(of: socket) == port ? options : nil
            })
    }

    private static func peerPort(of socket: Int32) -> Int? {
        var (address, length) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
        guard getpeername(socket, &address, &length) == 0, address.sa_family == AF_INET else { return nil }
        return Int(withUnsafeBytes(of: address) { $0.loadUnaligned(as: sockaddr_in.self) }.sin_port.bigEndian)
    }

    private static func isSet(_ socket: Int32, _ level: Int32, _ name: Int32) -> Bool {
        var (value, length) = (Int32(0), socklen_t(MemoryLayout<Int32>.size))
        return getsockopt(socket, level, name, &value, &length) == 0 && value != 0
    }
}
