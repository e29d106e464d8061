import Foundation

/// One row of the table of settings. It gives a flag, a variable, a key of the file and a line of `roost config check`.
public struct Setting: Sendable {
    /// The flag without its dashes, which is also the key in a file.
    public let name: String
    /// The text for `--help`.
    public let help: String
    /// Whether the flag takes no value.
    public let isSwitch: Bool
    /// The setting without which this one has no effect.
    let needs: String?
    /// Stores a value. Returns the error if the text is not valid.
    let apply: @Sendable (String, inout NodeSettings) -> SettingsError?
    /// The value in force, without secrets.
    package let show: @Sendable (NodeSettings) -> String

    init<Value>(
        _ name: String, _ place: any WritableKeyPath<NodeSettings, Value> & Sendable, _ form: SettingForm<Value>,
        needs: String? = nil, _ help: String
    ) {
        self.name = name
        self.needs = needs
        isSwitch = Value.self == Bool.self
        let fallback = form.show(NodeSettings.defaults[keyPath: place])
        self.help = isSwitch || fallback.isEmpty || help.hasSuffix(")") ? help : "\(help) (default: \(fallback))"
        show = { form.show($0[keyPath: place]) }
        apply = { text, settings in
            guard let value = form.parse(text, settings) else {
                return .invalid(name, form.mayBeSecret ? "…" : text, form.rule)
            }
            settings[keyPath: place] = value
            return nil
        }
    }

    /// The name in the environment.
    var variable: String { "ROOST_" + name.uppercased().replacingOccurrences(of: "-", with: "_") }

    /// The setting that has this name in any usual spelling: `data-key`, `data_key`, `dataKey`, `ROOST_DATA_KEY`.
    static func spelt(_ name: String) -> Setting? {
        let wanted = letters(name)
        return all.first { letters($0.name) == wanted }
    }

    /// The setting that somebody who wrote this name has most likely meant.
    static func nearest(to name: String) -> Setting {
        let wanted = letters(name)
        let costs = all.map { setting -> Double in
            let known = letters(setting.name)
            let share = Double(known.difference(from: wanted).count) / Double(known.count + wanted.count)
            // People shorten names: tls-cert is tls-certificate, although tls-key differs in as few letters.
            return known.firstRange(of: wanted) == nil ? share : share / 2
        }
        return all[costs.indices.min { costs[$0] < costs[$1] } ?? 0]
    }

    private static func letters(_ name: String) -> [UInt8] {
        let letters = name.prefix(80).lowercased().utf8.filter { !"-_. ".utf8.contains($0) }
        return letters.starts(with: "roost".utf8) ? Array(letters.dropFirst(5)) : letters
    }
}
