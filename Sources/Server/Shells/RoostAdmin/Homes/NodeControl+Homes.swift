import RoostAPI
import RoostCore
import RoostRing

extension NodeControl {
    /// The home of a user or a group, if it is another region.
    func foreignHome(of address: Address) async throws(Denial) -> Region? {
        do {
            let id: ClusterID? = try await registers.foreignRegion(of: address)
            return regionCalls.others.first { $0.id == id }
        } catch {
            throw Denial(any: error)
        }
    }

    /// The names of the nodes that own an address, or else of its region.
    func place(of address: Address) async throws(Denial) -> [String] {
        if let home = try await foreignHome(of: address) { return ["the nodes of region \(home.name)"] }
        return await owners(of: address)
    }

    package func restoreTime(ofRegion id: ClusterID) async throws -> WallTime? {
        guard let region = regionCalls.others.first(where: { $0.id == id }) else { return await registers.restoredAt }
        return try await regionCalls.ask(region, RegionDesk.describe, ()).restoredAt
    }

    package func restoreTime(of user: UserName) async -> WallTime? {
        do {
            guard let home = try await foreignHome(of: Address(user)) else { return await registers.restoredAt }
            return try await restoreTime(ofRegion: home.id)
        } catch {
            // A restore only relaxes checks.
            return nil
        }
    }
}
