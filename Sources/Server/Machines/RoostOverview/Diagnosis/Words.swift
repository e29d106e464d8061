import RoostCore

/// Rounded amounts and short lists for the sentences of the diagnosis.
package enum Words {
    private static let namesMax: Int = 6

    /// Like `n1, n2 and n3`. A long list ends with `and 12 more`.
    static func list(_ names: [String]) -> String {
        let kept: [String] =
            names.count > namesMax ? names.prefix(namesMax - 1) + ["\(names.count - namesMax + 1) more"] : names
        guard let last = kept.last, kept.count > 1 else { return kept.first ?? "" }
        return kept.dropLast().joined(separator: ", ") + " and " + last
    }

    /// Like `50,000`.
    package static func number(_ count: Int) -> String {
        count < 1000 ? "\(count)" : number(count / 1000) + "," + String(1000 + count % 1000).dropFirst()
    }

    /// Like `1 node` or `3 nodes`.
    package static func count(_ count: Int, _ noun: String) -> String {
        "\(number(count)) \(noun)\(count == 1 ? "" : "s")"
    }

    /// Like `600 ms`, `45 seconds` or `3 days`.
    package static func span(seconds: Double) -> String {
        let seconds: Double = min(abs(seconds), 1e12)
        let units: [(name: String, seconds: Double)] = [("day", 86400), ("hour", 3600), ("minute", 60), ("second", 1)]
        guard let unit = units.first(where: { seconds >= 2 * $0.seconds }) else {
            return "\(number(Int((seconds * 1000).rounded()))) ms"
        }
        return count(Int((seconds / unit.seconds).rounded()), unit.name)
    }

    /// Like `02:14 UTC`.
    package static func timeOfDay(_ time: WallTime) -> String {
        let (hour, minute): (UInt64, UInt64) = (time.seconds / 3600 % 24, time.seconds / 60 % 60)
        return "\(String(100 + hour).dropFirst()):\(String(100 + minute).dropFirst()) UTC"
    }

    static func since(_ time: WallTime, now: WallTime) -> String {
        let seconds: Double = now.since(time).inSeconds
        return seconds < 20 * 3600 ? "Since \(timeOfDay(time))" : "For \(span(seconds: seconds))"
    }

    /// The text as one argument of a command that operators paste into a shell.
    static func argument(_ text: String) -> String {
        let isPlain: Bool = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/._-:".contains($0)) }
        return isPlain && !text.isEmpty ? text : "'" + text.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }
}

extension [OverviewNode] {
    var names: String { Words.list(map(\.name)) }

    /// The names with the verb for one or for several.
    func phrase(_ one: String, _ several: String) -> String {
        "\(names) \(count == 1 ? one : several)"
    }
}
