import Foundation
import NIOCore
import NIOPosix
import RoostConnection
import RoostCore

/// This host's addresses and ports. Nothing here sends a packet.
enum HostNetwork {
    /// Without link-local addresses. Empty if the system does not tell.
    private static let interfaces: [(name: String, address: IPAddress)] = {
        do {
            return try System.enumerateDevices().compactMap { device -> (name: String, address: IPAddress)? in
                guard let text = device.address?.ipAddress, let address = IPAddress(text), !text.hasPrefix("fe80:")
                else { return nil }
                return (device.name, address)
            }
        } catch {
            return []
        }
    }()

    /// The addresses that other hosts may reach.
    static var addresses: [IPAddress] { interfaces.map(\.address).filter { !$0.isLoopback } }

    /// The host part that listens on all of them. `[::]` covers IPv4 too.
    static var wildcard: String { addresses.contains { $0.ipv4 == nil } ? "[::]" : "0.0.0.0" }

    /// The address of the default route's interface, or else of any. IPv4 is preferred.
    static func mainAddress() throws -> IPAddress {
        let rows: [[Substring]] = try String(contentsOfFile: "/proc/net/route", encoding: .utf8)
            .split(separator: "\n").map { $0.split(separator: "\t") }
        // The columns are the interface, the destination, five others, and the mask.
        let name: String? = rows.first { $0.count > 7 && $0[7] == "00000000" }.map { String($0[0]) }
        let ranked: [IPAddress] = interfaces.filter { $0.name == name }.map(\.address) + addresses
        return ranked.first { $0.ipv4 != nil } ?? ranked.first ?? IPAddress(ipv4: 0x7F00_0001)
    }

    /// Why a node could not listen at an address; `nil` if it could.
    static func obstacle(at text: String, needsUDP: Bool) async -> String? {
        let group = MultiThreadedEventLoopGroup.singleton
        do {
            let address = try NodeAddress(text)
            try await ServerBootstrap(group: group).serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .bind(host: address.host, port: address.port).get().close().get()
            guard needsUDP else { return nil }
            try await DatagramBootstrap(group: group).bind(host: address.host, port: address.port).get().close().get()
            return nil
        } catch let error as IOError {
            return error.errnoCode == EADDRINUSE
                ? "another program uses it" : String(cString: strerror(error.errnoCode))
        } catch {
            return "\(error)"
        }
    }
}
