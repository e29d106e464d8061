import Foundation
import Yams

extension SettingsSource {
    /// Ends the reading of a file that is something else, or whose aliases multiply.
    private static let errorsMax = 20

    /// Every mistake in YAML stops the node: a misspelt `data-key` must not leave the log unencrypted.
    mutating func add(yaml text: String, path: String) {
        // Text from a web page may have no-break spaces.
        let text = text.replacingOccurrences(of: "\u{A0}", with: " ")
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(\.withoutOuterSpaces)
        if let index = lines.firstIndex(where: { $0.hasPrefix("//") || $0.hasPrefix("/*") || $0.hasPrefix(";") }) {
            return errors.append("\(path) line \(index + 1): the file must be YAML or JSON. Begin a comment with #")
        }
        func refuse(_ line: Int, _ problem: String) {
            errors.append(
                """
                \(path) line \(line): \(problem). The file must be JSON, or YAML with lines such as “name: value”, \
                without tabs, and with quotation marks around a value that begins with [ or *
                """)
        }
        // The library's own texts quote the file, which may be a secret one.
        do {
            guard let root = try Yams.compose(yaml: text), root.scalar?.string != "" else { return }
            guard let mapping = root.mapping else { return refuse(root.mark?.line ?? 1, "this is not a setting") }
            add(mapping, under: "", path: path)
        } catch YamlError.scanner(let context, let problem, let mark, _) {
            refuse((problem.contains("tab") ? mark : context?.mark ?? mark).line, problem)
        } catch YamlError.parser(_, let problem, let mark, _), YamlError.composer(_, let problem, let mark, _) {
            refuse(mark.line, problem)
        } catch YamlError.duplicatedKeysInMapping(let names, let context) {
            errors.append("\(path) line \(context.mark.line): \(names.first ?? "a key") is set twice: remove one")
        } catch {
            errors.append("\(path) has control characters: save it as plain text in UTF-8")
        }
    }

    /// The keys that a JSON text has twice. Foundation takes one of them without a word.
    static func repeatedKeys(in text: String) -> [String] {
        do {
            _ = try Yams.compose(yaml: text)
            return []
        } catch {
            guard case YamlError.duplicatedKeysInMapping(let names, _) = error else { return [] }
            return names
        }
    }

    private mutating func add(_ mapping: Yams.Node.Mapping, under parent: String, path: String) {
        for (key, value) in mapping where errors.count < SettingsSource.errorsMax {
            let name = parent + (key.scalar?.string ?? "?")
            let place = "\(path) line \(key.mark?.line ?? 1)"
            if let inner = value.mapping, name.count(where: { $0 == "." }) < 2 {
                add(inner, under: name + ".", path: path)
            } else if let setting = Setting.spelt(name) {
                add(value, for: setting.name, at: place)
            } else {
                let nearest = Setting.nearest(to: name).name
                errors.append("\(place): \(name.prefix(60)) is not a setting. Did you mean \(nearest)?")
            }
        }
    }

    /// Values stay text, so that YAML's types cannot turn the zone `no` or the id `0123` into something else.
    private mutating func add(_ value: Yams.Node, for name: String, at place: String) {
        if let scalar = value.scalar, scalar.style == .plain, ["", "~", "null"].contains(scalar.string.lowercased()) {
            return
        }
        let items: [Yams.Node] = value.sequence.map { Array($0) } ?? [value]
        let texts = items.compactMap { $0.scalar?.string.withoutOuterSpaces }
        let text = texts.joined(separator: ",")
        if texts.count < items.count {
            errors.append("\(place): \(name) must be a value or a list of values")
        } else if text.contains("\u{FFFD}") {
            errors.append("\(place): \(name) has an unreadable character: save the file as UTF-8")
        } else if let first = text.first, "“”„‘’".contains(first) {
            errors.append("\(place): \(name) has curly quotation marks: use straight ones")
        } else if entries.updateValue(Entry(text: text, place: place), forKey: name) != nil {
            errors.append("\(place): \(name) is set twice: remove one")
        }
    }
}
