/// A measured value, and its target if it has one.
struct Figure: Codable, Sendable {
    enum Unit: String, Codable, Sendable {
        case count = ""
        case bytes = "B"
        case megabytes = "MB"
        case seconds = "s"
        case milliseconds = "ms"
        case microseconds = "µs"
        case times
    }

    var name: String
    var value: Double
    var unit: Unit
    var atMost: Double?
    /// Whether it may grow with the accounts, but no faster.
    var grows: Bool
    var note: String?

    init(_ name: String, _ value: Double, _ unit: Unit, atMost: Double? = nil, grows: Bool = false, note: String? = nil)
    {
        (self.name, self.value, self.unit) = (name, value, unit)
        (self.atMost, self.grows, self.note) = (atMost, grows, note)
    }

    var isMissed: Bool { atMost.map { value > $0 } ?? false }
    var amount: String { amount(value) }

    var text: String {
        let verdict = atMost.map { "; at most \(amount($0)): \(isMissed ? "MISSED" : "met")" } ?? ""
        let gap = String(repeating: " ", count: max(1, 44 - name.count))
        return name + gap + amount + (note.map { " (\($0))" } ?? "") + verdict
    }

    private func amount(_ value: Double) -> String {
        decimal(value, abs(value) >= 100 || value == value.rounded() ? 0 : 2)
            + (unit == .count ? "" : " \(unit.rawValue)")
    }
}
