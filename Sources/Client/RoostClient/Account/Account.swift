extension RoostClient {
    /// This person's profile and settings. The nodes can read them.
    public struct Account: Decodable, Equatable, Sendable {
        /// The name that identifies the person.
        public let user: String
        /// The name to show; may be empty.
        public let displayName: String
        /// The id of the person's picture; empty for none.
        public let avatar: String
        /// The e-mail address. Nobody has verified it.
        public let email: String?
        /// The telephone number. Nobody has verified it.
        public let mobile: String?
        /// What others may see and do.
        public let privacy: Privacy
    }
}
