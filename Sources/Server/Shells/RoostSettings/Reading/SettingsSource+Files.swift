import Foundation
import RoostCore

extension SettingsSource {
    private static let fileBytesMax = 1 << 20

    /// Reads a file of settings. Its content decides the format, because JSON files may have any name.
    static func file(_ path: String) -> SettingsSource {
        read(path) { data, text in
            var source = SettingsSource()
            if let object = jsonObject(data) ?? jsonObject(Data(text.utf8)) {
                source.add(json: object, under: "", path: path)
                source.tolerated += repeatedKeys(in: text).map { "\(path): \($0) is set twice: remove one" }
            } else {
                source.add(yaml: text, path: path)
            }
            return source
        }
    }

    /// Reads lines of `NAME=VALUE`, as systemd's `EnvironmentFile` has them.
    static func environmentFile(_ path: String) -> SettingsSource {
        read(path) { _, text in
            var (variables, skipped) = ([String: String](), [String]())
            for line in text.replacingOccurrences(of: "\\\n", with: "").split(whereSeparator: \.isNewline) {
                guard let sign = line.firstIndex(of: "=") else { continue }
                let (name, value) = (line[..<sign].withoutOuterSpaces, line[sign...].dropFirst().withoutOuterSpaces)
                let isQuoted = ["\"", "'"].contains { value.hasPrefix($0) && value.hasSuffix($0) }
                variables[name] = isQuoted ? String(value.dropFirst().dropLast()) : value
                if name.hasPrefix("export ") { skipped.append("systemd ignores “\(name)”: remove the word export") }
            }
            var source = SettingsSource(environment: variables)
            source.entries = source.entries.mapValues { Entry(text: $0.text, place: "\($0.place) in \(path)") }
            source.tolerated = (source.tolerated + skipped).map { "\(path): \($0)" }
            return source
        }
    }

    private static func read(_ path: String, _ parse: (Data, String) -> SettingsSource) -> SettingsSource {
        func failure(_ reason: String) -> SettingsSource {
            var source = SettingsSource()
            source.errors = [SettingsError.unreadableFile(path, reason).description]
            return source
        }
        guard let file = fopen(path, "re") else { return failure(String(cString: strerror(errno))) }
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: fileBytesMax + 1)
        let count = fread(&bytes, 1, fileBytesMax + 1, file)
        guard ferror(file) == 0 else { return failure(String(cString: strerror(errno))) }
        guard count <= fileBytesMax else { return failure("it is larger than 1 MiB") }
        return parse(Data(bytes[..<count]), String(decoding: SavedText.utf8(Array(bytes[..<count])), as: UTF8.self))
    }

    private static func jsonObject(_ data: Data) -> [String: Any]? {
        do {
            return try JSONSerialization.jsonObject(with: data) as? [String: Any]
        } catch {
            // YAML includes JSON, so its parser names the line of the mistake.
            return nil
        }
    }

    /// Only exact keys count. A key that earlier releases ignored must not move data or switch TLS on at an upgrade.
    private mutating func add(json object: [String: Any], under parent: String, path: String) {
        for (key, value) in object.sorted(by: { $0.key < $1.key }) {
            let name = parent + key
            if let inner = value as? [String: Any] {
                add(json: inner, under: name + ".", path: path)
            } else if Setting.spelt(name)?.name != name {
                tolerated.append("\(path): " + SettingsSource.unknown(name, Setting.nearest(to: name).name))
            } else if let text = SettingsSource.text(ofJSON: value) {
                entries[name] = Entry(text: text, place: path)
            } else if !(value is NSNull) {
                tolerated.append("\(path): \(name) has no effect: give a text, a whole number or a list of texts")
            }
        }
    }

    private static func text(ofJSON value: Any) -> String? {
        switch value {
        case let text as String: text
        case let number as Int: String(number)
        case let number as Double: Int(exactly: number).map { String($0) }
        case let truth as Bool: truth ? "1" : "0"
        case let list as [String]: list.joined(separator: ",")
        default: nil
        }
    }
}
