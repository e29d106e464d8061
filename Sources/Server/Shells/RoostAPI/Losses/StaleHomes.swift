import RoostCore
import RoostRegisters
import RoostTransport

/// Corrects this region's marks that name a region which is gone: a restored one has another id. Only its last home may
/// create a name again, and these marks say which one that is. It can be repeated.
package struct StaleHomes: Sendable {
    private let registers: any RegisterService
    private let successors: [ClusterID: ClusterID]

    /// `successors` has the region that has taken the place of each retired one.
    package init(registers: any RegisterService, successors: [ClusterID: ClusterID]) {
        (self.registers, self.successors) = (registers, successors)
    }

    package func correct(_ wholes: [Address]) async throws {
        guard let own = registers.ownRegion else { throw Denial.unavailable }
        _ = try await wholes.compactMap(\.user).mapSideBySide { try await correct($0, in: own) }
        _ = try await wholes.filter(\.isGroup).mapSideBySide { try await correctClaim(at: $0.part(.home), in: own) }
    }

    /// Those who have moved from here into a region whose backup lacks that. The correction erases this trace.
    package func lostMovers(in wholes: [Address]) async throws -> [UserName] {
        try await wholes.compactMap(\.user).mapSideBySide { try await isLostMover($0) ? [$0] : [] }.flatMap { $0 }
    }

    private func isLostMover(_ name: UserName) async throws -> Bool {
        guard let left = try await registers.local.homeMark(of: name), left.stage == .gone,
            successors[left.region] != nil, try await AccountAccess(registers: registers).account(named: name) == nil
        else { return false }
        return try await !registers.homeMarks(of: name).contains {
            $0.version > left.version || $0.version == left.version && $0.stage == .here
        }
    }

    /// A sign-up passes over the claim of a retired region. After a restore with `--alone`, no list has that region.
    private func correctClaim(at key: Address, in own: ClusterID) async throws {
        let here: any RegisterService = registers.pinned(to: own)
        guard let mark = HomeMark(stored: try await here.perform(.read(key)).value()), mark.stage == .here,
            case let region = mark.region, region != own,
            !registers.otherRegions.contains(region), successors[region] == nil
        else { return }
        _ = try await here.carryOut(.change(key, .home(.claim(for: own, retired: [region])))).value()
    }

    private func correct(_ name: UserName, in own: ClusterID) async throws {
        let (here, active): (any RegisterService, [ClusterID]) = (
            registers.pinned(to: own), [own] + registers.otherRegions
        )
        guard let stale = try await here.homeMark(of: name), stale.stage == .gone, !active.contains(stale.region)
        else { return }
        let marks: [HomeMark?] = try await active.mapSideBySide {
            try await registers.pinned(to: $0).homeMark(of: name)
        }
        // Only the latest fence counts. The region that had a later one may be gone too.
        let fences: [HomeMark] = marks.compactMap { $0 }.filter { $0.stage != .here }
        guard !fences.contains(where: { $0.version > stale.version || $0.isUnderWay }) else { return }
        let last: ClusterID? = zip(active, marks).first { $0.1?.stage == .here }?.0
        guard let home = try await registers.region(of: Address(name)) ?? last ?? successors[stale.region] else {
            return
        }
        let (key, arrival) = (Address(name).part(.home), HomeMark(version: stale.version, region: home, stage: .here))
        // The backup may lack the last moves. The next one must still get a higher version than theirs.
        _ = try await registers.pinned(to: home).carryOut(.change(key, .home(.raise(to: arrival)))).value()
        let change: StoredChange = .replace(stale.encode(), with: arrival.at(.gone).encode())
        _ = try await here.carryOut(.change(key, change)).value { _ in .changedMeanwhile }
    }
}
