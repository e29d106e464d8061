/// Formats shares of a whole.
public enum Percentage {
    /// Formats a share like `33.3 %`; `0.0 %` if the whole is 0.
    public static func text(_ part: Int, of whole: Int) -> String {
        guard whole > 0 else { return "0.0 %" }
        let tenths = Int((Double(part) * 1000 / Double(whole)).rounded())
        return "\(tenths / 10).\(tenths % 10) %"
    }
}
