import Foundation
import Glibc
import NIOCore
import NIOPosix
import RoostCore
import RoostPush

/// The allowed addresses of an endpoint. The connection takes them as its resolver, so there is no second lookup whose
/// answer could differ (DNS rebinding).
struct CheckedAddresses: Resolver, Sendable {
    /// The addresses of each family that a connection tries.
    private static let countMax = 2

    private let addresses: [SocketAddress]
    private let loop: any EventLoop

    init(of endpoint: Endpoint, policy: AddressPolicy, loop: any EventLoop) async throws {
        // A lookup blocks. With a shared thread, one slow name server would delay all pushes.
        let found = await withCheckedContinuation { continuation in
            Thread.detachNewThread { continuation.resume(returning: CheckedAddresses.lookUp(endpoint.host)) }
        }
        guard !found.isEmpty else { throw PushFailure("the host name is unknown") }
        addresses = try found.filter { IPAddress($0).map { policy.allows($0, usesTLS: endpoint.usesTLS) } ?? false }
            .map { try SocketAddress(ipAddress: $0, port: endpoint.port) }
        guard !addresses.isEmpty else {
            throw PushFailure("\(found[0]) is not a public address, or the URL is not https", outcome: .blocked)
        }
        self.loop = loop
    }

    private static func lookUp(_ host: String) -> [String] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &list) == 0, let list else { return [] }
        defer { freeaddrinfo(list) }
        return sequence(first: list) { $0.pointee.ai_next }.compactMap { entry in
            var text = [CChar](repeating: 0, count: 64)
            let status = getnameinfo(entry.pointee.ai_addr, entry.pointee.ai_addrlen, &text, 64, nil, 0, NI_NUMERICHOST)
            return status == 0 ? String(validating: text.prefix { $0 != 0 }.map(UInt8.init), as: UTF8.self) : nil
        }
    }

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { answer(.inet) }

    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { answer(.inet6) }

    func cancelQueries() {}

    private func answer(_ family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<[SocketAddress]> {
        loop.makeSucceededFuture(Array(addresses.filter { $0.protocol == family }.prefix(CheckedAddresses.countMax)))
    }
}
