/// The version of Roost.
public enum RoostVersion {
    /// The version as `roost --version` and the banner show it.
    public static let text = "0.7.0"
}
