extension RoostClient {
    /// A change of a group, as the nodes report it.
    public struct GroupChange: Codable, Equatable, Sendable, CustomStringConvertible {
        /// The kinds of changes.
        public enum Kind: String, Codable, Sendable {
            case created, renamed, avatarChanged, added, joined, removed, left, promoted, demoted, handedOver
            case linkMade, linkRevoked, dissolved
        }

        /// The kind of this change.
        public let event: Kind
        /// The person who made it.
        public let by: String
        /// The people whom it concerns.
        public let members: [String]?
        /// The group's new name.
        public let name: String?
        /// Whether a removal only withdraws an invitation.
        public internal(set) var invited: Bool?

        /// Whether it ends this person's membership.
        package func ousts(_ user: String) -> Bool {
            let isRemoved: Bool = event == .removed && invited != true && members?.contains(user) == true
            return isRemoved || event == .dissolved || event == .left && by == user
        }

        /// The change as an English sentence.
        public var description: String {
            let whom = (members ?? []).joined(separator: ", ")
            return switch event {
            case .created: "\(by) created the group \(name ?? "")"
            case .renamed: "\(by) renamed the group to \(name ?? "")"
            case .avatarChanged: "\(by) changed the picture of the group"
            case .added: "\(by) added \(whom)"
            case .joined: "\(by) joined with the invite link"
            case .removed where invited == true: "\(by) withdrew the invitation of \(whom)"
            case .removed: "\(by) removed \(whom)"
            case .left: "\(by) left"
            case .promoted: "\(by) made \(whom) an admin"
            case .demoted: "\(by) removed \(whom) as an admin"
            case .handedOver: "\(by) passed the admin role to \(whom)"
            case .linkMade: "\(by) created an invite link"
            case .linkRevoked: "\(by) revoked the invite link"
            case .dissolved: "\(by) dissolved the group"
            }
        }
    }
}
