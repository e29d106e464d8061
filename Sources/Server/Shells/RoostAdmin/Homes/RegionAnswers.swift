import RoostAPI
import RoostCore
import RoostOverview
import RoostRing

/// The body of `POST /admin/v1/regions/plan` and of `POST /admin/v1/regions/link`.
public struct RegionLinkRequest: Codable, Sendable {
    let address: String
    let name: String
    let ownName: String?
    let dropHandles: Bool?
    let dropNames: Bool?

    /// Describes the link to the cluster that has a node at this peer address.
    public init(address: String, name: String, ownName: String?, dropHandles: Bool, dropNames: Bool) {
        (self.address, self.name, self.ownName, self.dropHandles) = (address, name, ownName, dropHandles)
        self.dropNames = dropNames
    }
}

/// The answer of `/admin/v1/regions` and of the resources below it.
public struct RegionsAnswer: Codable, Sendable {
    /// One region.
    public struct Entry: Codable, Sendable {
        /// Its name.
        public let name: String
        /// The id of its cluster.
        public let cluster: String
        /// The number of its slots.
        public let slots: Int
        /// Peer addresses of its members.
        public let seeds: [String]
        /// Whether the answering node belongs to it.
        public let own: Bool
        /// Whether it is unlinked.
        public let retired: Bool
        /// In a plan: the number of its accounts, including deleted ones.
        public var accounts: Int?
        /// In a list: why it does not answer, or that it lists other regions.
        public var problem: String?
        /// In a list: the highest cluster version that its answering node supports.
        package var highestVersion: Int?
        /// In a list: how far its closing is.
        package var closing: Closings.Entry?
    }

    /// A name, an e-mail address or a mobile number that two regions have.
    public struct Conflict: Codable, Sendable {
        /// `name`, `email`, `mobile` or `group`.
        public let kind: String
        /// The name, address or number, or the id of the group.
        public let value: String
        /// Who has it among the other regions.
        public let existing: Holder
        /// Who has it in the region that is being linked.
        public let new: Holder
        /// Whether the link takes it from `new`. Otherwise it prevents the link.
        public var dropped: Bool
        /// Whether `new` has made a move that `existing` lacks, and so is the later state of one account or group.
        public var newIsLater: Bool?
    }

    /// An account in a conflict.
    public struct Holder: Codable, Sendable {
        /// The name of its region.
        public let region: String
        /// The id of that region.
        public let cluster: String
        /// Its name.
        public let user: String
        /// Its state, as in the list of users.
        public let state: String
        /// When the account was created, if that is known.
        public let createdAtMs: WallTime?
    }

    /// The regions, in the order of their links.
    public var regions: [Entry]
    /// In a plan, and after a link: what exists twice.
    public var conflicts: [Conflict]?
    /// The same for subjects of single sign-on, with the kind `sign-on`. They do not prevent the link.
    public var doubleSignOns: [Conflict]?
    /// In a plan: whether the new region comes from a backup, and waits for its link.
    public var restored: Bool?
    /// After a region is unlinked or replaced: the names that stay closed. `nil` if nobody has looked for them.
    public var lostNames: [String]?
    /// After a region is replaced: the released names that have their former accounts back.
    public var undoneReleases: [String]?
    /// In a plan, and after a link: how the rules of sign-up differ.
    package var signUp: SignUpComparison?

    init(_ list: [Region], own: ClusterID) {
        regions = list.map {
            Entry(
                name: $0.name, cluster: "\($0.id)", slots: $0.slotCount.value, seeds: $0.seeds, own: $0.id == own,
                retired: $0.isRetired)
        }
    }
}

/// The answer of `GET /admin/v1/user/home` and of `POST /admin/v1/user/move`.
public struct HomeAnswer: Codable, Sendable {
    /// The user's name.
    public let user: String
    /// The name of the home region.
    public let home: String
    /// During a move: the name of the next one.
    public let movingTo: String?
    /// At the start of a move: a risk that comes from release 0.7.
    public var warning: String?
}
