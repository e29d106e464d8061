/// Formats names for a sentence.
public enum NameList {
    /// Joins names like `n1`, `n1 and n2`, `n1, n2 and n3`.
    public static func text(_ names: [String]) -> String {
        guard let last = names.last, names.count > 1 else { return names.first ?? "" }
        return names.dropLast().joined(separator: ", ") + " and " + last
    }

    /// Joins the first names with commas, and counts the others: `ada, bob and 7 more`.
    public static func abridged(_ names: some Collection<String>, to limit: Int = 20) -> String {
        let shown: String = names.prefix(limit).joined(separator: ", ")
        return names.count > limit ? "\(shown) and \(names.count - limit) more" : shown
    }
}
