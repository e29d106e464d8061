import RoostAPI
import RoostCore
import RoostMessages
import RoostServerCore

/// The answer of `GET /admin/v1/user` and of `roost user show --json`: no secrets and no messages.
public struct UserAnswer: Codable, Equatable, Sendable {
    /// A device of the user.
    public struct Device: Codable, Equatable, Sendable {
        /// Its number, in decimal.
        public var device: String
        /// The name that the user gave it.
        public var name: String
        /// When it was added, in milliseconds since 1970.
        public var addedAtMs: WallTime
        /// `true` if its age or the provider has ended its login; otherwise absent.
        public var hasEndedLogin: Bool?
    }

    /// The user's name.
    public var user: String
    /// `active`, `disabled`, `closing` or `deleted`.
    public var state: String
    /// The display name.
    public var displayName: String
    /// The e-mail address, if there is one.
    public var email: String?
    /// The mobile number, if there is one.
    public var mobile: String?
    /// The devices, oldest first.
    public var devices: [Device]
    /// The number of contacts.
    public var contacts: Int
    /// The number of blocked people.
    public var blocked: Int
    /// The nodes that hold the user's queue.
    public var owners: [String]
    /// The name of the home region, if there are regions.
    public var region: String?
    /// `active` or `ended`, if the account has a recovery code.
    public var recoveryCode: String?
    /// `true` from `roost user take-back` until its link is used; otherwise absent.
    public var isTakenBack: Bool?
    /// Whose it is at the provider of single sign-on.
    public var signOns: [SignOnHolder]?

    init(_ account: Account, _ people: People, owners: [String]) {
        user = account.name.text
        state = "\(account.state)"
        displayName = account.profile.displayName.text
        email = account.handle(.email)?.text
        mobile = account.handle(.mobile)?.text
        devices = account.devices.map {
            Device(
                device: String($0.id), name: $0.name.text, addedAtMs: $0.addedAt,
                hasEndedLogin: $0.hasEndedLogin ? true : nil)
        }
        contacts = people.contacts.count
        blocked = people.blocked.count
        self.owners = owners
        isTakenBack = account.isPerson && account.password.isTakenBack ? true : nil
    }
}

/// The answer of `GET /admin/v1/queue` and of `roost queue show --json`.
public struct QueueAnswer: Codable, Equatable, Sendable {
    /// A device and its pending messages.
    public struct Device: Codable, Equatable, Sendable {
        /// Its number, in decimal.
        public var device: String
        /// Messages that it has not stored yet.
        public var messages: Int
    }

    /// The user's name.
    public var user: String
    /// The node that holds this copy.
    public var node: String
    /// Messages that at least one device has not stored yet.
    public var messages: Int
    /// The total size of their bodies.
    public var bytes: Int
    /// The number of streams they belong to.
    public var streams: Int
    /// When the oldest was sent, in milliseconds since 1970; absent if the queue is empty.
    public var oldestSentAtMs: WallTime?
    /// The devices.
    public var devices: [Device]

    init(_ facts: QueueFacts, user: Address, node: String) {
        self.user = user.text
        self.node = node
        messages = facts.messages
        bytes = facts.bytes
        streams = facts.streams
        oldestSentAtMs = facts.oldestSentAt
        devices = facts.devices.map { Device(device: String($0.id), messages: $0.messages) }
    }
}

/// The body of `POST /admin/v1/user`: a change of an account.
public struct UserActionRequest: Codable, Equatable, Sendable {
    /// The possible changes.
    public enum Action: String, Codable, Sendable {
        /// Disable the account.
        case disable
        /// Enable it again.
        case enable
        /// Delete it.
        case delete
    }

    /// The user's name.
    public var user: String
    /// The change.
    public var action: Action

    /// Creates a request.
    public init(user: String, action: Action) {
        self.user = user
        self.action = action
    }
}
