import Foundation

/// A table for people: columns as wide as their content, with numbers aligned to the right.
enum Table {
    static func text(_ head: [String], _ body: [[String]]) -> String {
        let rows: [[String]] = [head] + body
        let widths = head.indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
        return rows.map { row in
            zip(row, widths).map { String(repeating: " ", count: $1 - $0.count) + $0 }.joined(separator: "  ")
        }.joined(separator: "\n")
    }

    /// A number with this many decimals.
    static func decimals(_ value: Double, _ places: Int) -> String {
        let scale: Double = pow(10, Double(places))
        let rounded: Double = (value * scale).rounded() / scale
        return String(format: "%.\(places)f", rounded == 0 ? 0 : rounded)
    }
}
