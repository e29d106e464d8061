import NIOCore
import RoostAPI
import RoostCore
import RoostRing

/// Makes a restored region and the others agree on who holds each name, before they are linked. Until then nobody can
/// add a person of the other side to a group or a contact list, so a repetition takes nothing from a rightful holder.
struct HolderSettlement: Sendable {
    private typealias Former = NameHolders.Former

    private struct Page: Codable, Sendable {
        let holders: [NameHolders.Holder]
        var notes: [ReleaseNotes.Note] = []
        let next: Int?
    }

    private struct Search: Codable, Sendable {
        let notes: [ReleaseNotes.Note]
        let cursor: Int
    }

    private struct Comparison: Codable, Sendable {
        let holders: [NameHolders.Holder]
        /// The origin of their home.
        let origin: String
    }

    private struct Removal: Codable, Sendable {
        let formers: [Former]
        let cursor: Int
    }

    private static let list = Topic<Int, Page>("holders", .json, .json, timeout: .seconds(120))
    private static let search = Topic<Search, Page>("noted-holders", .json, .json, timeout: .seconds(120))
    private static let taken = Topic<[String], [String]>("taken-names", .json, .json, timeout: .seconds(120))
    private static let compare = Topic<Comparison, [Former]>("former-holders", .json, .json, timeout: .seconds(120))
    private static let remove = Topic<Removal, Int?>("remove-holders", .json, .json, timeout: .seconds(120))
    /// So many names fit into one question.
    private static let namesMax: Int = 4000

    private let accounts: LostAccounts
    private let control: any NodeControl

    private var calls: RegionCalls { control.regionCalls }
    private var registers: any RegisterService { control.registers(isGated: false) }

    init(accounts: LostAccounts, control: any NodeControl) {
        (self.accounts, self.control) = (accounts, control)
        calls.answer(Self.list) { [self] cursor in
            let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: cursor)
            let notes: [ReleaseNotes.Note] = try await ReleaseNotes(registers: registers).notes(in: wholes)
            return Page(holders: try await names().holders(in: wholes), notes: notes, next: next)
        }
        calls.answer(Self.search) { [self] in try await carryOut($0) }
        calls.answer(Self.taken) { [self] in try await names().taken(among: $0) }
        calls.answer(Self.compare) { [self] theirs in
            let record: EpochRecord = try await control.ring()
            // It may know their home only as unlinked, if that was lost too.
            let isKnown: Bool = record.regions.contains { "\($0.origin)" == theirs.origin }
            let end: WallTime = isKnown ? record.restoration?.restoredAt ?? 0 : .highest
            // A cluster that was linked as a new region has no notes from before that link.
            let joinedLater: Bool = !record.regions.contains { $0.isRetired && $0.origin == record.region?.origin }
            return try await names().formers(among: theirs.holders, missedUntil: end, joinedLater: joinedLater)
        }
        calls.answer(Self.remove) { [self] in try await carryOut($0) }
    }

    /// No name may have two accounts any more. Returns the names whose release a restore has undone.
    func settle(_ new: Region, among regions: [Region]) async throws -> [String] {
        var formers: [ClusterID: [Former]] = [:]
        for home in regions {
            let others: [Region] = regions.filter { ($0.id == new.id) != (home.id == new.id) }
            func compare(_ holders: [NameHolders.Holder], in others: [Region]) async throws {
                for part in Self.parts(of: holders) {
                    let theirs = Comparison(holders: try await present(part, in: regions), origin: "\(home.origin)")
                    for region in others {
                        formers[region.id, default: []] += try await calls.ask(region, Self.compare, theirs)
                    }
                }
            }
            var notes: [ReleaseNotes.Note] = []
            var next: Int? = 0
            while let cursor = next {
                let page: Page = try await calls.ask(home, Self.list, cursor)
                try await compare(page.holders, in: others)
                (notes, next) = (notes + page.notes, page.next)
            }
            for region in others { try await compare(try await holders(of: notes, listedIn: region), in: [region]) }
        }
        for region in regions {
            // The region's note keeps the last time that it is given.
            try await remove(formers[region.id]?.sorted { $0.releasedAt ?? 0 < $1.releasedAt ?? 0 } ?? [], from: region)
        }
        return Set(formers.values.joined().filter(\.isReleaseUndone).map(\.name)).sorted()
    }

    /// Takes these names out of a region's groups and contacts.
    func remove(_ formers: [NameHolders.Former], from region: Region) async throws {
        for part in Self.parts(of: formers) {
            var next: Int? = 0
            while let cursor = next {
                next = try await calls.ask(region, Self.remove, Removal(formers: part, cursor: cursor))
            }
        }
    }

    private static func parts<Item>(of items: [Item]) -> [[Item]] {
        stride(from: 0, to: items.count, by: namesMax).map { Array(items[$0...].prefix(namesMax)) }
    }

    private func holders(of notes: [ReleaseNotes.Note], listedIn region: Region) async throws -> [NameHolders.Holder] {
        var found: [String: NameHolders.Holder] = [:]
        for part in Self.parts(of: notes) {
            var next: Int? = 0
            while let cursor = next {
                let page: Page = try await calls.ask(region, Self.search, Search(notes: part, cursor: cursor))
                for holder in page.holders { found[holder.name] = holder }
                next = page.next
            }
        }
        return Array(found.values)
    }

    /// The release of a namesake says nothing about the account that another region has.
    private func present(_ holders: [NameHolders.Holder], in regions: [Region]) async throws -> [NameHolders.Holder] {
        var free = Set<String>(holders.filter(\.isFree).map(\.name))
        for region in regions where !free.isEmpty {
            free.subtract(try await calls.ask(region, Self.taken, Array(free)))
        }
        return holders.filter { !$0.isFree || free.contains($0.name) }
    }

    private func names() async throws -> NameHolders {
        NameHolders(registers: registers, backupAt: try await backupAt())
    }

    private func backupAt() async throws -> WallTime? {
        try await control.ring().restoration.flatMap { $0.isRewind ? nil : $0.backupAt }
    }

    private func carryOut(_ search: Search) async throws -> Page {
        guard let backupAt = try await backupAt() else { return Page(holders: [], next: nil) }
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: search.cursor)
        let found: [NameHolders.Holder]? = try await ReleaseNotes(registers: registers)
            .holders(of: search.notes, after: backupAt, listedIn: wholes, withInviters: search.cursor == 0)
        return Page(holders: found ?? [], next: found == nil ? nil : next)
    }

    private func carryOut(_ removal: Removal) async throws -> Int? {
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: removal.cursor)
        let record: EpochRecord = try await control.ring()
        let isClosed: Bool = record.restoration?.isUnderWay == true
        let holders: FormerHolders = FormerHolders(registers: registers, random: accounts.admission.random)
        try await holders.remove(removal.formers, from: wholes, isClosed: isClosed)
        if !isClosed, record.clusterVersion >= EpochRecord.backlogVersion {
            try await holders.endDeliveries(to: removal.formers, in: wholes)
        }
        guard next == nil else { return next }
        try await UndoneReleases.protectFiles(of: removal.formers, names(), in: control)
        try await names().close(removal.formers)
        return nil
    }
}
