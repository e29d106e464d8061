import Foundation
import Synchronization

/// Free ports on loopback, for both TCP and UDP.
///
/// They are below the range that the kernel uses for outgoing connections (from 32768): the port of a stopped node must
/// still be free when it restarts. They are above the fixed ports of the scripts in `Tests`.
///
/// A port is given out once. Clients keep calling the port of a stopped node, and would disturb the node of another
/// test that got it. So a process claims whole blocks of ports, by binding the first port of each until it exits.
package enum FreePorts {
    private static let range: Range<Int> = 22_000..<32_000
    private static let blockLength: Int = 50
    /// The rest of the latest block.
    private static let unused: Mutex<Range<Int>> = Mutex(0..<0)

    /// Returns this many different ports.
    package static func take(_ count: Int) -> [Int] {
        unused.withLock { unused in
            var ports: [Int] = []
            while ports.count < count {
                guard let port = unused.popFirst() else {
                    unused = claimBlock()
                    continue
                }
                if isFree(port, SOCK_STREAM), isFree(port, SOCK_DGRAM) { ports.append(port) }
            }
            return ports
        }
    }

    private static func claimBlock() -> Range<Int> {
        for first in stride(from: range.lowerBound, to: range.upperBound, by: blockLength)
        where bound(first, SOCK_STREAM) != nil {
            return first + 1..<first + blockLength
        }
        fatalError("the ports \(range) are taken, or loopback is down: end other runs of the tests")
    }

    private static func isFree(_ port: Int, _ kind: __socket_type) -> Bool {
        guard let descriptor = bound(port, kind) else { return false }
        close(descriptor)
        return true
    }

    /// A socket that is bound to the port; `nil` if the port is in use.
    private static func bound(_ port: Int, _ kind: __socket_type) -> Int32? {
        let descriptor: Int32 = socket(AF_INET, Int32(kind.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(UInt16(port).bigEndian)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let result: Int32 = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        if result == 0 { return descriptor }
        close(descriptor)
        return nil
    }
}
