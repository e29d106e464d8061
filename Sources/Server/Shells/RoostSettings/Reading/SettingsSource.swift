import Foundation

/// The values that one source gives: the flags, the environment or a file.
struct SettingsSource {
    struct Entry {
        let text: String
        /// Where the operator finds it.
        let place: String
    }

    static let commandLine = "command line"

    /// By the setting's name.
    var entries: [String: Entry] = [:]
    /// Mistakes that stop a node.
    var errors: [String] = []
    /// Mistakes with which earlier releases have started. They must not stop a node after an upgrade.
    var tolerated: [String] = []

    init() {}

    init(flags: [String: String]) {
        entries = flags.mapValues { Entry(text: $0, place: SettingsSource.commandLine) }
    }

    init(environment: [String: String]) {
        for (name, text) in environment.sorted(by: { $0.key < $1.key }) where name.uppercased().hasPrefix("ROOST_") {
            if let setting = Setting.spelt(name), setting.variable == name {
                entries[setting.name] = Entry(text: text, place: name)
            } else if !SettingsSource.isForOthers(name, text) {
                tolerated.append("the variable " + SettingsSource.unknown(name, Setting.nearest(to: name).variable))
            }
        }
    }

    /// The text never has the value, which may be a secret.
    static func unknown(_ name: String, _ nearest: String) -> String {
        "\(name.prefix(60)) is not a setting and has no effect. Did you mean \(nearest)?"
    }

    /// Whether a variable is for Roost's clients and scripts, or one that Kubernetes sets for a service called roost.
    private static func isForOthers(_ name: String, _ text: String) -> Bool {
        let ours = ["PASSWORD", "USER", "TOKEN", "CLUSTER_DIR", "CLUSTER_PORT", "LONG", "ONLY", "STRICT"]
        return ours.contains { name == "ROOST_" + $0 } || name.hasSuffix("_BIN")
            || ["_BENCH_", "_SERVICE_HOST", "_SERVICE_PORT", "_PORT_"].contains { name.contains($0) }
            || name.hasSuffix("_PORT") && text.contains("://")
    }
}
