import Foundation
import RoostAPI
import RoostCore
import RoostRegisters

/// The latest requests of operators, in the cluster's registers. New entries go to the open page. A full page never
/// changes again: it replaces the oldest one of the archive, and then the next page opens. Any node can repeat a step.
struct AuditStore: Sendable {
    private struct Page: ClusterRecord {
        static let kind: StoredKind = .audit
        var number = 0
        var entries: [AuditEntry] = []
        var bytes = 0

        var isFull: Bool { bytes >= AuditStore.pageBytes }
    }

    private static let pageBytes = 32 * 1024
    /// Part of the stored format.
    private static let archivedPages = 64

    let registers: any RegisterService

    /// Stores as many of the entries as fit the open page, and returns the ids on that page.
    func append(_ entries: [AuditEntry]) async throws -> Set<String> {
        let written: Page? = try await registers.update(Page.self) { stored in
            var page: Page = stored ?? Page()
            let known = Set(page.entries.map(\.id))
            for entry in entries where !page.isFull && !known.contains(entry.id) {
                page.entries.append(entry)
                page.bytes += try JSONEncoder().encode(entry).count
            }
            stored = page
        }
        if let written, written.isFull { try await archive(written) }
        return Set(written?.entries.map(\.id) ?? [])
    }

    private func archive(_ full: Page) async throws {
        try await registers.update(Page.self, key: "\(full.number % Self.archivedPages)") { page in
            if page?.number ?? -1 < full.number { page = full }
        }
        try await registers.update(Page.self) { page in
            if page?.number == full.number { page = Page(number: full.number + 1) }
        }
    }

    /// All entries that can be reached, together with those that are not stored yet.
    func read(with waiting: [AuditEntry]) async -> AuditAnswer {
        // The open page comes first: its entries may move to the archive meanwhile.
        var pages: [[AuditEntry]?] = [waiting, await entries(at: "")]
        let reads = (0..<Self.archivedPages).map { key in Task.detached { await entries(at: "\(key)") } }
        for read in reads { pages.append(await read.value) }
        var seen: Set<String> = []
        let all: [AuditEntry] = pages.flatMap { $0 ?? [] }.filter { seen.insert($0.id).inserted }
        return AuditAnswer(entries: all.sorted { $0.atMs < $1.atMs }, complete: !pages.contains(nil))
    }

    /// The entries of the open page and of the page before it, oldest first.
    func latest() async throws -> [AuditEntry] {
        guard let open: Page = try await registers.record(Page.self) else { return [] }
        guard open.number > 0 else { return open.entries }
        return (await entries(at: "\((open.number - 1) % Self.archivedPages)") ?? []) + open.entries
    }

    private func entries(at key: String) async -> [AuditEntry]? {
        do {
            return try await registers.record(Page.self, key: key)?.entries ?? []
        } catch {
            return nil
        }
    }
}
