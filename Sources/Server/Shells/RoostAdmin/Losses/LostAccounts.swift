import NIOCore
import RoostAPI
import RoostCore
import RoostOverview
import RoostRing
import RoostTransport

/// Takes the names of lost accounts out of the groups and contacts of all regions, before an acceptance opens them.
struct LostAccounts: Sendable {
    private struct Question: Codable, Sendable {
        let scope: LostNameSearch.Scope
        let cursor: Int
    }

    private static let topic = Topic<Question, LostNameSearch.Page>(
        "lost-accounts", .json, .json, timeout: .seconds(120))
    private static let stranded = Topic<String, Void>("stranded-name", .json, .emptyObject, timeout: .seconds(60))

    let admission: Admission
    private let mailboxes: any MailboxService
    private let control: any NodeControl

    init(admission: Admission, mailboxes: any MailboxService, control: any NodeControl) {
        (self.admission, self.mailboxes, self.control) = (admission, mailboxes, control)
        control.regionCalls.answer(Self.topic) { [self] in try await search(for: $0.scope).page(at: $0.cursor) }
        control.regionCalls.answer(Self.stranded) { [self] in try await bringHere($0) }
    }

    private var release: LostNameRelease {
        LostNameRelease(admission: admission, members: KnownReleases(control: control)) { name in
            guard let first = try await control.ring().regions.active.first else {
                return try await bringHere(name.text)
            }
            try await control.regionCalls.ask(first, Self.stranded, name.text)
        }
    }

    /// Whether the name's last home was given up, and ``free(_:)`` has not come to its end.
    func isStranded(_ name: UserName) async throws -> Bool { try await release.isNeeded(for: name) }

    /// Releases a stranded name. Returns how many people listed it.
    func free(_ name: UserName) async throws -> Int {
        let scope = LostNameSearch.Scope(names: [name.text], slots: [], of: try await control.ring().slotCount)
        return try await Task.detached {
            let found: [LostNameSearch.Mention] = try await mentions(in: scope)
            guard try await release.run(scope, mentions: found).isEmpty else {
                throw Denial(.conflict, .nameTaken, "\(name) cannot leave a damaged group, and stays taken")
            }
            return found.count(where: \.isOfPerson)
        }.value
    }

    /// Whether these losses have taken an account that something still names.
    func exist(in losses: [Loss]) async throws -> Bool {
        guard let scope = try await scope(of: losses) else { return false }
        return try await release.hasLostNames(scope, mentions: try await mentions(in: scope))
    }

    /// All names without an account that are `known`, or that a group or a person of any region lists.
    func listedNames(known: [String]) async throws -> [UserName] {
        let all = LostNameSearch.Scope(names: [], slots: nil, of: try await control.ring().slotCount)
        return try await release.listedNames(in: try await mentions(in: all), known: known)
    }

    /// Throws if a name of these losses may not be opened yet. Returns those that stay taken.
    func end(of losses: [Loss], except others: [Loss]) async throws(Denial) -> [UserName] {
        do {
            guard var scope = try await scope(of: losses) else { return [] }
            if let other = try await self.scope(of: others) { scope.exceptions = [other] }
            // Away from the event loop of the admin port. It goes on if the caller leaves.
            return try await Task.detached { [scope] in
                try await release.run(scope, mentions: try await mentions(in: scope))
            }.value
        } catch {
            let reason: String = (error as? Denial)?.text ?? "\(error)"
            throw .retry(
                "nothing was accepted, because the next holder of a lost name could inherit its groups and contacts "
                    + "(\(reason)). See roost status, then repeat this command")
        }
    }

    private func bringHere(_ text: String) async throws {
        guard let name = UserName(text) else { throw UserAdminResources.badName }
        let record: EpochRecord = try await control.ring()
        try await StrandedName(name, registers: control.registers, mailboxes: mailboxes)
            .bring(into: record.clusterID, at: record.slotCount.slot(of: Address(name)))
    }

    /// The names that these losses keep closed.
    func scope(of losses: [Loss]) async throws -> LostNameSearch.Scope? {
        let lost: [LostData] = losses.map(\.lost).filter(\.mayUndoChanges)
        guard !lost.isEmpty else { return nil }
        let count: SlotCount = try await control.ring().slotCount
        let names: [String] = lost.flatMap(\.accounts).compactMap { Address($0)?.whole.user?.text }
        let slots: Set<UInt16>? = lost.contains(where: \.holdsAllNames) ? nil : Set(lost.flatMap(\.unknownSlots))
        return LostNameSearch.Scope(names: Set(names), slots: slots, of: count)
    }

    private func mentions(in scope: LostNameSearch.Scope) async throws -> [LostNameSearch.Mention] {
        let (own, calls): (LostNameSearch, RegionCalls) = (try await search(for: scope), control.regionCalls)
        var mentions: [LostNameSearch.Mention] = []
        func collect(_ read: (Int) async throws -> LostNameSearch.Page) async throws {
            var next: Int? = 0
            while let cursor = next {
                let page: LostNameSearch.Page = try await read(cursor)
                mentions += page.mentions
                next = page.next
            }
        }
        // The others first: if one is cut off, their error names it.
        for region in calls.others {
            try await collect { try await calls.ask(region, Self.topic, Question(scope: scope, cursor: $0)) }
        }
        try await collect(own.page)
        return mentions
    }

    private func search(for scope: LostNameSearch.Scope) async throws -> LostNameSearch {
        LostNameSearch(for: scope, admission: admission, walk: try await walk())
    }

    func walk() async throws -> AccountWalk {
        AccountWalk(mailboxes: mailboxes, slotCount: try await control.ring().slotCount)
    }
}
