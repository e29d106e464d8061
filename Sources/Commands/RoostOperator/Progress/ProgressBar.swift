/// A progress bar.
public enum ProgressBar {
    /// Draws a bar of `width` columns. It is full only when everything is done.
    public static func text(done: Int, of total: Int, width: Int) -> String {
        let share = total > 0 ? Double(min(max(done, 0), total)) / Double(total) : 1
        let filled = Int(share * Double(width))
        return String(repeating: "█", count: filled) + String(repeating: "░", count: width - filled)
    }
}
