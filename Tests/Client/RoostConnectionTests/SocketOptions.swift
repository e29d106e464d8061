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
        // A `sockaddr_in` as words: the family, then the port. Swift ascribes its fields to a private module of NIO.
        var (words, length) = ([UInt16](repeating: 0, count: 8), socklen_t(16))
        let status = words.withUnsafeMutableBytes {
            getpeername(socket, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), &length)
        }
        return status == 0 && words[0] == AF_INET ? Int(words[1].bigEndian) : nil
    }

    private static func isSet(_ socket: Int32, _ level: Int32, _ name: Int32) -> Bool {
        var (value, length) = (Int32(0), socklen_t(MemoryLayout<Int32>.size))
        return getsockopt(socket, level, name, &value, &length) == 0 && value != 0
    }
}
