extension RoostClient {
    /// What others can see of a person.
    public struct Profile: Decodable, Equatable, Sendable {
        /// The name that identifies the person.
        public let user: String
        /// The name to show. It may be empty, and others may have chosen it too.
        public let displayName: String
        /// The id of the person's picture; empty for none.
        public let avatar: String
    }

    /// A way to find a person. Only a complete name, address or number finds somebody.
    public enum Lookup: Equatable, Sendable {
        /// A user name.
        case name(String)
        /// An e-mail address.
        case email(String)
        /// A telephone number such as `+493012345678`.
        case mobile(String)
    }
}
