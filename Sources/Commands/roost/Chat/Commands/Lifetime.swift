import RoostCore

/// A message's lifetime as users write it: `30s`, `10m`, `8h`, `7d`, `off`.
enum Lifetime {
    private static let units: [(letter: Character, seconds: UInt32)] = [
        ("d", 86_400), ("h", 3600), ("m", 60), ("s", 1),
    ]

    /// Parses a lifetime into seconds: 0 for `off`, `nil` if it is not valid.
    static func seconds(_ text: String) -> UInt32? {
        guard text != "off" else { return 0 }
        guard let unit = units.first(where: { $0.letter == text.last }), let number = UInt32(text.dropLast()),
            number > 0,
            case let (seconds, isOver) = number.multipliedReportingOverflow(by: unit.seconds), !isOver,
            seconds <= Limits.lifetimeSecondsMax
        else { return nil }
        return seconds
    }

    /// Formats a lifetime in the largest unit that divides it.
    static func text(_ seconds: UInt32) -> String {
        guard seconds > 0, let unit = units.first(where: { seconds % $0.seconds == 0 }) else { return "off" }
        return "\(seconds / unit.seconds)\(unit.letter)"
    }
}
