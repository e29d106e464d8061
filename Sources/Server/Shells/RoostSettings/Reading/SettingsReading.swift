import Foundation
import RoostCore
import RoostStorage

/// The settings that all sources give together, and everything that is wrong with them.
public struct SettingsReading: Sendable {
    /// Mistakes that stop a node.
    public private(set) var errors: [String] = []
    /// Mistakes in spite of which a node starts, because earlier releases did.
    public private(set) var tolerated: [String] = []
    /// Valid settings that may not do what the operator expects.
    public private(set) var warnings: [String] = []
    package private(set) var settings = NodeSettings.defaults
    /// Where each setting that was given comes from.
    package private(set) var places: [String: String] = [:]

    /// Reads the sources. Flags come first, then the file of variables, the environment, and the file of settings.
    /// `unit` adds the variables of a service to the environment.
    public init(flags: [String: String], file: String?, environmentFile: String? = nil, unit: [String: String] = [:]) {
        let environment: [String: String] = ProcessInfo.processInfo.environment.merging(unit) { own, _ in own }
        let given: [SettingsSource?] = [
            SettingsSource(flags: flags), environmentFile.map(SettingsSource.environmentFile),
            SettingsSource(environment: environment), file.map(SettingsSource.file),
        ]
        let sources = given.compactMap { $0 }
        errors = sources.flatMap(\.errors)
        tolerated = sources.flatMap(\.tolerated)
        for setting in Setting.all { apply(sources.compactMap { $0.entries[setting.name] }, to: setting) }
        if let first = given.firstIndex(where: { $0?.entries["data-key"] != nil }), first > 0 {
            settings.dataKeyFrom = first == given.count - 1 ? .settings : .variable
        }
        settings.complete()
        guard errors.isEmpty else { return }
        do {
            try settings.check()
        } catch {
            errors.append(describe(error))
        }
        if let file, sources.last?.entries.isEmpty == true { warnings.append("\(file) has no settings") }
        findSurprises()
        inspectMedia()
        settings.mistakes = tolerated
    }

    /// The settings, unless a mistake stops the node.
    public func usable() throws(SettingsError) -> NodeSettings {
        guard errors.isEmpty else { throw .mistaken(errors.joined(separator: "\n")) }
        return settings
    }

    private mutating func apply(_ entries: [SettingsSource.Entry], to setting: Setting) {
        for entry in entries {
            let error = setting.apply(entry.text, &settings)
            // Templates leave ROOST_LOOPS= behind. Where empty is a value, as for a list, it overrides the next source.
            if error != nil, entry.text.withoutOuterSpaces.isEmpty { continue }
            places[setting.name] = entry.place
            settings.given[setting.name] = entry.text
            if let error { errors.append(describe(error)) }
            return
        }
    }

    private func describe(_ error: SettingsError) -> String {
        let text = error.description.escapedForTerminal
        guard case .invalid(let name, _, _) = error, let place = places[name], place != SettingsSource.commandLine
        else { return text }
        return "\(place): \(text)"
    }

    private mutating func findSurprises() {
        let used = Setting.all.filter { places[$0.name] != nil && $0.show(settings) != $0.show(.defaults) }
        for setting in used {
            guard let needed = setting.needs, !used.contains(where: { $0.name == needed }) else { continue }
            warnings.append("--\(setting.name) has no effect without --\(needed)")
        }
        if settings.rates.accountsPerMinute == 0 {
            warnings.append(
                "--accounts-per-minute 0 means no limit. To allow no new accounts, run: roost sign-up closed")
        }
        // 1 is the way to ask for no reserve.
        if (2..<10_000).contains(settings.freeBytesMin) {
            warnings.append("--free-bytes-min \(settings.freeBytesMin) means bytes: add a unit, as in 10G or 5%")
        }
        if let disk = PlannedDirectory(settings.dataDirectory).diskBytes, Double(settings.freeBytesMin) > disk {
            warnings.append("--free-bytes-min is more than its disk has, so the node refuses all messages")
        }
        if settings.cachedAccounts == 0 {
            warnings.append("--cached-accounts 0 means no cache, which is slow: use it only for tests")
        }
        if settings.memoryLimit > SystemMemory.limitBytes {
            warnings.append(
                "--memory-limit is above the \(SystemMemory.limitBytes >> 20) MiB that the system allows this process")
        }
        if settings.media.fileMebibytes > settings.media.mebibytesPerDay {
            warnings.append("--media-file-mib is above --media-mib-per-day, so nobody can upload such a file")
        }
    }

    private mutating func inspectMedia() {
        let media = settings.media
        let path = media.path(in: settings.dataDirectory)
        // Without its data directory a node does not start, and says so itself.
        if !media.directory.isEmpty || PlannedDirectory(settings.dataDirectory).obstacle == nil,
            let obstacle = PlannedDirectory(path + "/uploads").obstacle
        {
            tolerated.append("the node cannot store files in --media-data \(path): \(obstacle)")
        }
        if !media.bucket.store.isEmpty, let exposure = KeyFile(media.bucket.credentials).exposure {
            tolerated.append("the file of --s3-credentials is not secret: \(exposure)")
        }
    }
}
