import NIOCore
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

    private static let topic = RegionCalls.Topic<Question, LostNameSearch.Page>(
        name: "lost-accounts", timeout: .seconds(120))

    private let admission: Admission
    private let mailboxes: ShardMailboxes
    private let control: ControlShell

    init(admission: Admission, mailboxes: ShardMailboxes, control: ControlShell) {
        (self.admission, self.mailboxes, self.control) = (admission, mailboxes, control)
        control.regionCalls.answer(Self.topic) { [self] in try await search(for: $0.scope).page(at: $0.cursor) }
    }

    /// Throws if a name of these losses may not be opened yet.
    func end(of losses: [Loss]) async throws(AdminRefusal) {
        let lost: [LostData] = losses.map(\.lost).filter(\.mayUndoChanges)
        guard !lost.isEmpty else { return }
        do {
            // Away from the event loop of the admin port. It goes on if the caller leaves.
            try await Task.detached { try await release(try await scope(of: lost)) }.value
        } catch {
            let reason: String =
                (error as? AdminRefusal)?.text ?? (error as? ResourceError)?.answer.error.text ?? "\(error)"
            throw .retry(
                "nothing was accepted, because the next holder of a lost name could inherit its groups and contacts "
                    + "(\(reason)). See roost status, then repeat this command")
        }
    }

    private func scope(of lost: [LostData]) async throws -> LostNameSearch.Scope {
        let count: SlotCount = try await slotCount()
        let names: [String] = lost.flatMap(\.accounts).compactMap { Address($0)?.whole.user?.text }
        let slots: Set<UInt16>? = lost.contains(where: \.holdsAllNames) ? nil : Set(lost.flatMap(\.unknownSlots))
        return LostNameSearch.Scope(names: Set(names), slots: slots, of: count)
    }

    private func release(_ scope: LostNameSearch.Scope) async throws {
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
        let release = LostNameRelease(admission: admission, members: KnownReleases(control: control))
        try await release.run(scope, mentions: mentions)
    }

    private func search(for scope: LostNameSearch.Scope) async throws -> LostNameSearch {
        LostNameSearch(for: scope, admission: admission, mailboxes: mailboxes, slotCount: try await slotCount())
    }

    private func slotCount() async throws(AdminRefusal) -> SlotCount {
        guard let count = await control.record()?.slotCount else { throw .noRing }
        return count
    }
}
