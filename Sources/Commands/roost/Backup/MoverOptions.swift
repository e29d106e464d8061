import ArgumentParser
import RoostAPI
import RoostBackup
import RoostCore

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
        var movers: Movers = try await Movers(into: index, of: archive)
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
        let gap: String? = try Self.gap(in: sources, beside: index.facts.origin)
        if gap == nil { movers.claimUnknownClusters() }
        try await movers.compare(with: archive, replay)
        try await open(with: options, display) { _, other, saved in try await movers.search(in: other, saved) }
        let warnings: [String] = Self.warnings(about: movers) + [gap].compactMap(\.self)
        for warning in warnings { display.warn(warning) }
        if warnings.isEmpty { display.say("The backup lacks nobody who had moved here by then.") }
        return movers
    }

    /// Says why the targets may not cover all other regions. Throws if one is not of them.
    private static func gap(in sources: [(target: String, source: Movers.Source)], beside own: ClusterID) throws
        -> String?
    {
        var known: KnownClusters = KnownClusters()
        for (_, source) in sources {
            if let list = try KnownClusters.record(in: source.record), list.clusters.contains("\(own)") {
                known.add(list)
            }
        }
        // Release 0.7 has saved no list.
        let isListed: Bool = sources.contains { !$0.source.record.isEmpty }
        for (target, source) in sources
        where source.origin == own || isListed && !known.clusters.contains("\(source.origin)") {
            throw Refused("\(target) has no backups of another region of this service. Nothing was changed.")
        }
        guard isListed else { return "No target says that its cluster was linked with this one. Check their names." }
        let covered: [ClusterID] = [own] + known.closedClusters + sources.map(\.source.origin)
        let rest: [String] = Set(known.clusters).subtracting(covered.map { "\($0)" }).sorted()
        guard !rest.isEmpty else { return nil }
        return "No target is of the region that began as \(list(rest)). Unless that was unlinked, name its target too: "
            + "otherwise its movers are missing, and all movers if this region was restored since the backup."
    }

    private static func warnings(about movers: Movers) -> [String] {
        var lines: [String] = movers.doubts.sorted().map { "\($0) Somebody who has moved may be missing or outdated." }
        if let oldest = movers.found.values.map(\.savedAt).min() {
            lines.append(
                "These have moved here since the backup: \(list(movers.found.keys.sorted())). Their accounts are as "
                    + "of \(oldest.utcText), or as they left: repeat later deletions and suspensions.")
        }
        if !movers.missing.isEmpty {
            lines.append("These have moved here, and cannot be brought back: \(list(movers.missing)).")
        }
        return lines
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

    private static func list(_ names: [String]) -> String {
        names.prefix(shownMax).joined(separator: ", ") + (names.count > shownMax ? ", \(names.count) in all" : "")
    }
}
