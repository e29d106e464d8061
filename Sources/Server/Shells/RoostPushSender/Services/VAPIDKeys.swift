import Crypto
import Foundation
import RoostRegisters

/// The private VAPID keys that a cluster stores: its own, and those of the other regions.
///
/// A subscription is bound to the key of the region where the browser made it, but the user's home sends the pushes.
public struct VAPIDKeys: Sendable {
    private static let (keyBytes, othersMax): (Int, Int) = (32, 64)

    private let values: any ClusterValues

    /// Uses the keys among these values.
    public init(_ values: any ClusterValues) { self.values = values }

    /// The cluster's key. The first node that needs it makes it. It changes only if all its owners lose their disks.
    func own() async throws -> [UInt8] {
        try await values.update(.vapid) { $0.isEmpty ? Array(P256.Signing.PrivateKey().rawRepresentation) : $0 }
    }

    func others() async throws -> [[UInt8]] { Self.split(try await values.update(.vapidOthers) { $0 }) }

    /// All keys, for another region.
    public func all() async throws -> [[UInt8]] { try await [own()] + others() }

    /// Adds the keys of other regions.
    public func accept(_ keys: [[UInt8]]) async throws {
        let own: [UInt8] = try await own()
        _ = try await values.update(.vapidOthers) { stored in
            var known: [[UInt8]] = Self.split(stored)
            for key in keys where key.count == Self.keyBytes && key != own && !known.contains(key) { known.append(key) }
            return Array(known.suffix(Self.othersMax).joined())
        }
    }

    private static func split(_ bytes: [UInt8]) -> [[UInt8]] {
        stride(from: 0, to: bytes.count, by: keyBytes).map { Array(bytes[$0...].prefix(keyBytes)) }
    }
}
