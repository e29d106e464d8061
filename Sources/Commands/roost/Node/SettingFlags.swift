import ArgumentParser
import RoostSettings

/// A flag for each row of the table of settings.
///
/// ArgumentParser finds options by reflection and fills them by decoding, so this type does both from the table.
struct SettingFlags: ParsableArguments, CustomReflectable {
    private struct Key: CodingKey {
        let stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    /// The flags that were given, by the setting's name.
    private(set) var values: [String: String] = [:]

    init() {}

    init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: Key.self)
        for setting in Setting.all {
            let key = Key(stringValue: setting.name)
            if !setting.isSwitch {
                values[setting.name] = try container.decode(Option<String?>.self, forKey: key).wrappedValue
            } else if try container.decode(Flag<Bool>.self, forKey: key).wrappedValue {
                values[setting.name] = "true"
            }
        }
    }

    var customMirror: Mirror {
        let children = Setting.all.map { setting -> Mirror.Child in
            let (name, help) = (NameSpecification.customLong(setting.name), ArgumentHelp(setting.help))
            if setting.isSwitch { return (setting.name, Flag<Bool>(wrappedValue: false, name: name, help: help)) }
            return (setting.name, Option<String?>(name: name, help: help))
        }
        return Mirror(self, children: children)
    }
}
