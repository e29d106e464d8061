import Foundation
import Synchronization

/// Free ports on loopback, for both TCP and UDP.
///
/// They are below the range that the kernel uses for outgoing connections (from 32768): the port of a stopped node must
/// still be free when it restarts.
///
/// A port is reused only after all the others. Clients keep calling the port of a stopped node, and would disturb the
/// node of another test that got it.
package enum FreePorts {
    private static let range = 20_000..<32_000
    /// Starts at a random port, so that two processes seldom meet.
    private static let last = Mutex(Int.random(in: range))

    /// Returns this many different ports.
    package static func take(_ count: Int) -> [Int] {
        var ports: [Int] = []
        while ports.count < count {
            let port = next()
            if isFree(port, SOCK_STREAM), isFree(port, SOCK_DGRAM) { ports.append(port) }
        }
        return ports
    }

    private static func next() -> Int {
        last.withLock { port in
            port = range.contains(port + 1) ? port + 1 : range.lowerBound
            return port
        }
    }

    private static func isFree(_ port: Int, _ kind: __socket_type) -> Bool {
        let descriptor = socket(AF_INET, Int32(kind.rawValue), 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(UInt16(port).bigEndian)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
    }
}
