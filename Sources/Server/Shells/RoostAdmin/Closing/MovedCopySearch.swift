import NIOCore
import RoostAPI
import RoostCore
import RoostRing

/// Lets a restored region drop the groups and handles that have moved to another one since its backup.
struct MovedCopySearch: Sendable {
    private struct Page: Codable, Sendable {
        let entries: [MovedCopies.Entry]
        let next: Int?
    }

    private struct Drop: Codable, Sendable {
        let entries: [MovedCopies.Entry]
        let home: String
    }

    static let groupKind: String = "group"
    private static let list = Topic<Int, Page>("copies-list", .json, .json, timeout: .seconds(120))
    private static let shared = Topic<[MovedCopies.Entry], [MovedCopies.Entry]>(
        "copies-shared", .json, .json, timeout: .seconds(60))
    private static let drop = Topic<Drop, Void>("copies-drop", .json, .emptyObject, timeout: .seconds(60))
    private static let entriesMax: Int = 500

    let control: any NodeControl

    private var calls: RegionCalls { control.regionCalls }
    private var copies: MovedCopies { MovedCopies(registers: control.registers(isGated: false)) }

    func answer(with accounts: LostAccounts) {
        calls.answer(Self.list) { cursor in
            let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: cursor)
            return Page(entries: try await copies.entries(at: wholes), next: next)
        }
        calls.answer(Self.shared) { try await copies.shared($0) }
        calls.answer(Self.drop) { order in
            guard let home = ClusterID(order.home), calls.others.isEmpty else { throw Denial.noRestoreBegun }
            try await copies.drop(order.entries, for: home)
        }
    }

    /// `restored` must not list the other regions yet.
    func run(in restored: Region, among regions: [Region]) async throws {
        try await compare(restored, with: regions) { region, _, copies in
            try await calls.ask(restored, Self.drop, Drop(entries: copies, home: "\(region.id)"))
        }
    }

    /// The groups of which `run` would drop the later state.
    func laterGroups(
        in restored: Region, than regions: [Region], areDropped: Bool
    ) async throws -> [RegionsAnswer.Conflict] {
        var conflicts: [RegionsAnswer.Conflict] = []
        try await compare(restored, with: regions) { region, own, copies in
            for copy in copies {
                func holder(_ home: Region) -> RegionsAnswer.Holder {
                    .init(
                        region: home.name, cluster: "\(home.id)", user: copy.address, state: "active", createdAtMs: nil)
                }
                guard own.first(where: { $0.address == copy.address })?.moves ?? 0 > copy.moves ?? 0 else { continue }
                conflicts.append(
                    .init(
                        kind: Self.groupKind, value: copy.address, existing: holder(region), new: holder(restored),
                        dropped: areDropped, newIsLater: true))
            }
        }
        return conflicts
    }

    /// Shows `found` some entries of `restored`, and another region's copies of them.
    private func compare(
        _ restored: Region, with regions: [Region],
        found: (Region, _ own: [MovedCopies.Entry], _ copies: [MovedCopies.Entry]) async throws -> Void
    ) async throws {
        var next: Int? = 0
        while let cursor = next {
            let page: Page = try await calls.ask(restored, Self.list, cursor)
            for start in stride(from: 0, to: page.entries.count, by: Self.entriesMax) {
                let entries: [MovedCopies.Entry] = Array(page.entries[start...].prefix(Self.entriesMax))
                for region in regions where region.id != restored.id {
                    let moved: [MovedCopies.Entry] = try await calls.ask(region, Self.shared, entries)
                    if !moved.isEmpty { try await found(region, entries, moved) }
                }
            }
            next = page.next
        }
    }
}
