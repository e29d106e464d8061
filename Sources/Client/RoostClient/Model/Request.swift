extension RoostClient {
    /// Somebody needs this person's consent.
    public enum Request: Equatable, Sendable {
        /// Messages wait on the nodes.
        case messages(from: String, count: Int)
        /// An invitation to a group.
        case invitation(from: String, group: String, name: String)
    }
}
