import ArgumentParser
import RoostAPI
import RoostBackup
import RoostCore
import RoostNode
import RoostOperator

/// Where the restore of a region finds the people who have moved into it since its backup.
struct MoverOptions: ParsableArguments {
    private static let shownMax: Int = 20

    @Option(
        help: ArgumentHelp(
            "The target of another region, with the same --key. Adds those who have moved from there since the backup. "
                + "Without a follower there, first back that region up into a new folder, and name both.",
            valueName: "target"))
    var moversFrom: [String] = []

    /// `nil` without the option.
    func movers(
        into index: BackupIndex, of archive: BackupArchive, _ replay: ChangeReplay?, options: TargetOptions,
        display: BackupDisplay
    ) async throws -> Movers? {
        guard !moversFrom.isEmpty else { return nil }
        var movers: Movers = try await Movers(into: index, replay, of: archive)
        var sources: [(target: String, source: Movers.Source)] = []
        let list: Address = KnownClusters.address(of: KnownClusters.key)
        try await open(with: options, display) { target, other, saved in
            guard !other.numbers.isEmpty else { throw BackupError.noBackup(target: target, number: nil) }
            guard let source = try await movers.note(in: other, saved, reading: list) else {
                throw Refused("\(target) has no usable backup. \(movers.doubts.sorted().joined(separator: " "))")
            }
            sources.append((target, source))
            display.say("\(target) knows the moves up to \(source.savedAt.utcText).")
        }
        let own: KnownClusters? = try KnownClusters.record(in: try await movers.value(at: list, in: archive))
        let gap: String? = try Self.gap(in: sources, beside: index.facts.origin, closed: own?.closedClusters ?? [])
        if gap == nil { movers.claimUnknownClusters() }
        try await movers.compare(with: archive)
        try await open(with: options, display) { _, other, saved in try await movers.search(in: other, saved) }
        let warnings: [String] = Self.warnings(about: movers, gap: gap)
        for warning in warnings { display.warn(warning) }
        if warnings.isEmpty { display.say("The backup lacks nobody who had moved here by then.") }
        return movers
    }

    /// Says why the targets may not cover all other regions. Throws if one is not of them.
    private static func gap(
        in sources: [(target: String, source: Movers.Source)], beside own: ClusterID, closed: [ClusterID]
    ) throws -> String? {
        let lists: [KnownClusters] = try sources.compactMap { try KnownClusters.record(in: $0.source.record) }
        var known: KnownClusters = KnownClusters()
        for list in lists where list.clusters.contains("\(own)") { known.add(list) }
        // A link by release 0.7 has listed none.
        let isListed: Bool = lists.contains { !$0.clusters.isEmpty }
        for (target, source) in sources
        where source.origin == own || isListed && !known.clusters.contains("\(source.origin)") {
            throw Refused("\(target) has no backups of another region of this service. Nothing was changed.")
        }
        guard isListed else { return "No target says that its cluster was linked with this one. Check their names." }
        let covered: [ClusterID] = [own] + closed + sources.map(\.source.origin)
        let rest: [String] = Set(known.clusters).subtracting(covered.map { "\($0)" }).sorted()
        guard !rest.isEmpty else { return nil }
        return "Anybody from the region that began as \(list(rest)) may be missing: name its target too."
    }

    private static func warnings(about movers: Movers, gap: String?) -> [String] {
        var lines: [String] = movers.doubts.sorted().map { "\($0) Somebody who has moved may be missing or outdated." }
        if let oldest = movers.found.values.map(\.savedAt).min() {
            lines.append(
                "These have moved here since the backup: \(list(movers.found.keys.sorted())). They are as their former "
                    + "home had saved them by \(oldest.utcText): repeat later deletions and suspensions.")
        }
        if !movers.missing.isEmpty {
            lines.append(
                "These have moved here, and cannot be brought back: \(list(movers.missing)). Either no target is from "
                    + "before their move, or their names were released since the backup.")
        }
        if let gap { lines.append(gap) }
        guard movers.hasUnknownClusters else { return lines }
        let result: String =
            gap == nil
            ? "It counts as this region after an earlier restore. If it is another, back it up, and restore again."
            : "If that was this region after an earlier restore, they are missing."
        return lines + ["Some have moved to a cluster of which none of these targets has a backup. \(result)"]
    }

    private func open(
        with options: TargetOptions, _ display: BackupDisplay,
        _ work: (String, BackupArchive, ChangeArchive) async throws -> Void
    ) async throws {
        for target in moversFrom {
            try await options.with(target: target).open(showingOn: display) { opened in
                let archive: BackupArchive = try await BackupArchive(opened.target, keys: opened.keys)
                try await work(target, archive, try await ChangeArchive(opened.changes, keys: opened.keys))
            }
        }
    }

    private static func list(_ names: [String]) -> String { NameList.abridged(names, to: shownMax) }
}
