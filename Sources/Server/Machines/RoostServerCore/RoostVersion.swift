/// The version of Roost.
public enum RoostVersion {
    /// The version as `roost --version` and the banner show it.
    public static let text: String = "0.7.0" + (isDraft ? draftSuffix : "")

    /// Ends the version of a build without the optimizer. The scripts know a draft by it.
    package static let draftSuffix: String = "-draft"

    package static var isDraft: Bool {
        #if DEBUG
            true
        #else
            false
        #endif
    }
}
