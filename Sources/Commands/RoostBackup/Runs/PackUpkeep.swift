import RoostCore

/// Decides which packs of the last backup the next one builds on. It fetches the contents of the others again.
enum PackUpkeep {
    /// How long deleted data may stay in a pack that new backups use.
    private static let staleMax = TimeSpan.days(30)
    private static let smallPacksMax = 16
    /// A run reads at least this much of the old packs again, and all of them within so many runs.
    private static let recheckBytesMin = 4 << 30
    private static let recheckRuns = 30

    /// The packs that are worth keeping, those that were checked longest ago first.
    static func reusable(_ packs: [Pack], now: WallTime) -> [Pack] {
        let useful: [Pack] = packs.filter { pack in
            pack.staleBytes == 0 || pack.staleBytes <= pack.currentBytes && now.since(pack.staleSince) < staleMax
        }
        let small: [Pack] = useful.filter { $0.bytes < Pack.fullBytes / 4 && $0.entries < Pack.entriesMax / 4 }
        let count: Int = small.count > smallPacksMax ? small.count - smallPacksMax / 2 : 0
        let merged = Set<FileName>(small.sorted { $0.currentBytes < $1.currentBytes }.prefix(count).map(\.name))
        return useful.filter { !merged.contains($0.name) }.sorted { $0.checkedAt < $1.checkedAt }
    }

    /// How many of these packs, from the first on, a run reads again.
    static func rechecked(of packs: [Pack], bytes: Int?) -> Int {
        var left: Int = bytes ?? max(recheckBytesMin, packs.reduce(0) { $0 + $1.bytes } / recheckRuns)
        return packs.prefix { pack in
            defer { left -= pack.bytes }
            return left > 0
        }.count
    }
}
