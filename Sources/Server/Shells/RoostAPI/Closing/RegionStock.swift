import RoostCore
import RoostRegisters

/// What only one region has, and the service would lose with it.
package struct RegionStock: Codable, Equatable, Sendable {
    /// Deleted ones count, because they keep their names.
    package var accounts: Int = 0
    package var groups: Int = 0
    /// Chat backups and pictures consist of files.
    package var files: Int = 0
    /// Handles, invitations, reports, and the records of single sign-on.
    package var records: Int = 0
    /// Files without a whole copy, which cannot move. Only an attempt finds them.
    package var damagedFiles: Int = 0
    /// The users whose single sign-on cannot move, because it opens another account in the target.
    package var endedSignOns: [String] = []

    package init(
        accounts: Int = 0, groups: Int = 0, files: Int = 0, records: Int = 0, damagedFiles: Int = 0,
        endedSignOns: [String] = []
    ) {
        (self.accounts, self.groups, self.files, self.records) = (accounts, groups, files, records)
        (self.damagedFiles, self.endedSignOns) = (damagedFiles, endedSignOns)
    }

    /// Whether nothing is left that can move.
    package var isEmpty: Bool { self == RegionStock(damagedFiles: damagedFiles) }

    package static func + (one: RegionStock, other: RegionStock) -> RegionStock {
        RegionStock(
            accounts: one.accounts + other.accounts, groups: one.groups + other.groups, files: one.files + other.files,
            records: one.records + other.records, damagedFiles: one.damagedFiles + other.damagedFiles,
            endedSignOns: one.endedSignOns + other.endedSignOns)
    }

    /// The users and groups that are on their way to a region, which may not know of them yet.
    package static func moving(_ wholes: [Address], from registers: any RegisterService, to region: ClusterID)
        async throws -> RegionStock
    {
        try await sum(of: wholes.filter { $0.kind != .claim }) { whole in
            guard let mark = try await registers.local.homeMark(of: whole), mark.region == region,
                mark.stage == .leaving || mark.stage == .released
            else { return RegionStock() }
            return whole.isGroup ? RegionStock(groups: 1) : RegionStock(accounts: 1)
        }
    }

    /// The sum over elements that are handled side by side.
    package static func sum<Element: Sendable>(
        of elements: [Element], _ work: @escaping @Sendable (Element) async throws -> RegionStock
    ) async throws -> RegionStock {
        try await elements.mapSideBySide(work).reduce(RegionStock(), +)
    }
}
