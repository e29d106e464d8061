import Glibc
import NIOCore
import NIOPosix
import RoostCore
import Synchronization

/// Resolves the node addresses that operators configure.
///
/// An IP address needs no lookup. Names are resolved on separate threads, because the system's resolver blocks for as
/// long as a name server is silent. Callers get the cached result at once, and an old entry triggers a new lookup: a
/// container keeps its name but may return with another address.
public final class PeerNames: Sendable {
    /// Resolves a host name. Blocks; an empty result means that nothing was found.
    public typealias LookUp = @Sendable (_ host: String, _ port: Int) -> [IPEndpoint]

    private struct Entry {
        /// The result of the last successful lookup. It stays when a later one fails: the name server may be down.
        var endpoints: [IPEndpoint] = []
        var askedAt = NIODeadline.distantPast
        var isAsking = false
        /// Callers that wait for the first result.
        var waiting: [EventLoopPromise<[IPEndpoint]>] = []
    }

    /// The shared cache of this process.
    public static let system = PeerNames(lookUp: PeerNames.askSystem)

    /// Two threads, so that one silent name server does not block all other lookups. They live as long as the process.
    private static let threads = {
        let threads = NIOThreadPool(numberOfThreads: 2)
        threads.start()
        return threads
    }()
    /// One name for each member and seed.
    private static let entriesMax = Limits.membersMax + Limits.seedsMax
    /// Callers that may wait for the first result; any others retry by themselves.
    private static let waitingMax = 64

    private let lookUp: LookUp
    private let entries = Mutex<[String: Entry]>([:])

    /// Creates an empty cache.
    public init(lookUp: @escaping LookUp) {
        self.lookUp = lookUp
    }

    /// Returns the endpoints of an address, the best first.
    /// - Parameters:
    ///   - address: `host:port`.
    ///   - age: the entry's maximum age, beyond which it is looked up again in the background.
    ///   - loop: the event loop that receives the result.
    /// - Returns: the known endpoints; empty when the address is invalid or was not found. The future never fails.
    public func endpoints(
        of address: String, refreshedAfter age: TimeAmount, on loop: any EventLoop
    ) -> EventLoopFuture<[IPEndpoint]> {
        if let endpoint = IPEndpoint(address) { return loop.makeSucceededFuture([endpoint]) }
        guard let (host, port) = HostPort.split(address) else { return loop.makeSucceededFuture([]) }
        let answer = loop.makePromise(of: [IPEndpoint].self)
        let now = NIODeadline.now()
        let isDue: Bool = entries.withLock { entries in
            if entries[address] == nil, entries.count >= PeerNames.entriesMax {
                entries = entries.filter { $0.value.isAsking }
            }
            var entry = entries.removeValue(forKey: address) ?? Entry()
            defer { entries[address] = entry }
            if entry.endpoints.isEmpty, entry.waiting.count < PeerNames.waitingMax {
                entry.waiting.append(answer)
            } else {
                answer.succeed(entry.endpoints)
            }
            guard !entry.isAsking, entry.endpoints.isEmpty || now - entry.askedAt >= age else { return false }
            entry.isAsking = true
            entry.askedAt = now
            return true
        }
        if isDue {
            PeerNames.threads.submit { [self] state in
                found(state == .active ? lookUp(host, port) : [], of: address)
            }
        }
        return answer.futureResult
    }

    private func found(_ endpoints: [IPEndpoint], of address: String) {
        let waiting = entries.withLock { entries in
            guard var entry = entries[address] else { return [EventLoopPromise<[IPEndpoint]>]() }
            let waiting = entry.waiting
            entry.waiting = []
            entry.isAsking = false
            if !endpoints.isEmpty { entry.endpoints = endpoints }
            entries[address] = entry
            return waiting
        }
        for promise in waiting { promise.succeed(endpoints) }
    }

    /// Asks the system's resolver, without the cache. Blocks.
    public static func askSystem(_ host: String, _ port: Int) -> [IPEndpoint] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, String(port), &hints, &first) == 0 else { return [] }
        defer { freeaddrinfo(first) }
        var endpoints: [IPEndpoint] = []
        var next = first
        while let entry = next?.pointee {
            next = entry.ai_next
            guard let raw = entry.ai_addr else { continue }
            let address: SocketAddress? =
                switch entry.ai_family {
                case AF_INET: SocketAddress(UnsafeRawPointer(raw).loadUnaligned(as: sockaddr_in.self), host: "")
                case AF_INET6: SocketAddress(UnsafeRawPointer(raw).loadUnaligned(as: sockaddr_in6.self), host: "")
                default: nil
                }
            if let endpoint = address.flatMap({ IPEndpoint($0) }) { endpoints.append(endpoint) }
        }
        return endpoints
    }
}
