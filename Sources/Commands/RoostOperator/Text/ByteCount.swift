import RoostCore

/// Formats and parses byte counts.
public enum ByteCount {
    private static let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]

    /// Formats a count like `17 B`, `1.4 MiB` or `230 GiB`, with two or three significant digits.
    public static func text(_ bytes: Int) -> String {
        guard bytes >= 1024 else { return "\(bytes) B" }
        var amount = Double(bytes)
        var unit = 0
        // A value that would round to 1024 is shown as 1.0 of the next unit.
        while amount >= 1023.5, unit < units.count - 1 {
            amount /= 1024
            unit += 1
        }
        let tenths = Int((amount * 10).rounded())
        return tenths < 100
            ? "\(tenths / 10).\(tenths % 10) \(units[unit])" : "\(Int(amount.rounded())) \(units[unit])"
    }

    /// Formats a rate like ``text(_:)``, per second.
    public static func rate(_ bytesPerSecond: Double) -> String {
        guard bytesPerSecond.isFinite, bytesPerSecond < Double(Int.max) else { return "?" }
        return "\(text(Int(max(0, bytesPerSecond).rounded())))/s"
    }

    /// Parses an amount: a decimal number with an optional K, M, G or T (powers of 1024), which `B` or `iB` may follow.
    /// `none` is 0.
    public static func parse(_ text: String) throws(InputError) -> UInt64 {
        let lower = text.lowercased()
        if lower == "none" || lower == "unlimited" { return 0 }
        guard let quantity = Quantity(lower.hasSuffix("/s") ? String(lower.dropLast(2)) : lower),
            let bytes = quantity.unit.isEmpty ? quantity.amount : quantity.bytes
        else { throw InputError("“\(text)” is not an amount of bytes: use for example 50M, 1.5G or none") }
        guard bytes < Double(1 << 60) else { throw InputError("“\(text)” is too large") }
        return UInt64(bytes)
    }
}
