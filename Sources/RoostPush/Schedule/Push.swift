import RoostCore
import RoostMailbox

/// A notice for one device, by one service.
public struct Push: Equatable, Sendable {
    /// All that a push tells the device.
    public enum Kind: String, CaseIterable, Sendable {
        /// An unread message waits.
        case waiting
        /// The device will be removed unless it connects.
        case ending
    }

    /// Identifies the pushes that follow one another: only one of them is under way at a time.
    struct Route: Equatable, Sendable {
        let user: Address
        let device: DeviceID
        let kind: Kind
        let isWebhook: Bool
    }

    /// The user.
    public let user: Address
    /// The device.
    public let device: DeviceID
    /// The reason.
    public let kind: Kind
    /// Where it goes; `nil` for the operator's webhook.
    public let subscription: PushSubscription?
    /// When the message was sent or the warning began, in milliseconds since 1970.
    public internal(set) var causedAtMilliseconds: UInt64
    /// When it becomes useless, in milliseconds since 1970.
    public let endsAtMilliseconds: UInt64

    /// Creates the push that a device needs; `nil` if it needs none.
    public init?(_ kind: Kind, for device: WaitingReport.Device, of user: Address, to subscription: PushSubscription?) {
        let cause = kind == .waiting ? device.newest?.sentAtMilliseconds ?? 0 : device.warnedAtMilliseconds
        guard cause > 0, !device.isConnected else { return nil }
        self.user = user
        self.device = device.id
        self.kind = kind
        self.subscription = subscription
        causedAtMilliseconds = min(cause, Limits.wallMillisecondsMax)
        let days: UInt64 = subscription == nil ? 3 : 7
        let end = causedAtMilliseconds + days * 86_400_000
        let expires = kind == .waiting && device.expiry.isAhead
        endsAtMilliseconds = expires ? min(end, UInt64(device.expiry.seconds) * 1000) : end
    }

    /// The service that carries it.
    public var service: PushService { subscription?.service ?? .webhook }

    /// Identifies the event. Retries have the same id, and every owner derives the same one from the same message.
    public var id: String {
        Base64URL.encode(SHA256.hash(Array("\(user) \(device) \(kind.rawValue) \(causedAtMilliseconds)".utf8))[..<18])
    }

    /// The time until it becomes useless, at most 7 days.
    public func lifetime(wallMilliseconds now: UInt64) -> TimeSpan {
        .milliseconds(min(endsAtMilliseconds - min(now, endsAtMilliseconds), 7 * 86_400_000))
    }

    /// The origin of an endpoint, or the name of the operator's service. Pushes to one server share its limit.
    public var server: String {
        if case .webPush(let endpoint, _, _) = subscription { endpoint.origin } else { service.rawValue }
    }

    var route: Route { Route(user: user, device: device, kind: kind, isWebhook: subscription == nil) }
}
