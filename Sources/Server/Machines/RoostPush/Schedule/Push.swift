import RoostCore
import RoostMailbox

/// A notice for one device, by one service, or the webhook's notice of a person without keys.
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
    /// The device; 0 for a person without keys.
    public let device: DeviceID
    /// The reason.
    public let kind: Kind
    /// Where it goes; `nil` for the operator's webhook.
    public let subscription: PushSubscription?
    /// When the message was sent or the warning began.
    public internal(set) var causedAt: WallTime
    /// When it becomes useless.
    public let endsAt: WallTime
    /// Whether the service has taken an earlier push, and the device has not connected since.
    var followsUnanswered = false

    /// Creates the push that a device needs; `nil` if it needs none.
    public init?(_ kind: Kind, for device: WaitingReport.Device, of user: Address, to subscription: PushSubscription?) {
        let cause = kind == .waiting ? device.newest?.sentAt ?? 0 : device.warnedAt
        guard cause > 0, !device.isConnected else { return nil }
        self.user = user
        self.device = device.id
        self.kind = kind
        self.subscription = subscription
        causedAt = cause
        let end = cause + .days(subscription == nil ? 3 : 7)
        let expires = kind == .waiting && device.expiry.isAhead
        endsAt = expires ? min(end, WallTime(clamping: UInt64(device.expiry.seconds) * 1000)) : end
    }

    init(forKeyless user: Address, at time: WallTime) {
        (self.user, device, kind, subscription) = (user, DeviceID(0), .waiting, nil)
        (causedAt, endsAt) = (time, time + .days(1))
    }

    /// Whether it is about a person without keys.
    public var isForKeyless: Bool { device.rawValue == 0 }

    /// The day of its cause, in UTC since 1970.
    var day: UInt64 { causedAt.milliseconds / 86_400_000 }

    /// The service that carries it.
    public var service: PushService { subscription?.service ?? .webhook }

    /// Identifies the event. Retries have the same id, and every owner derives the same one from the same message.
    /// For a person without keys, every node derives the same one on the same day.
    public var id: String {
        let cause: String = isForKeyless ? "\(day)" : "\(causedAt)"
        return Base64URL.encode(SHA256.hash(Array("\(user) \(device) \(kind.rawValue) \(cause)".utf8))[..<18])
    }

    /// The time until it becomes useless, at most 7 days.
    public func lifetime(wallTime now: WallTime) -> TimeSpan {
        min(endsAt.since(now), .days(7))
    }

    /// The origin of an endpoint, or the name of the operator's service. Pushes to one server share its limit.
    public var server: String {
        if case .webPush(let endpoint, _, _) = subscription { endpoint.origin } else { service.rawValue }
    }

    /// Whether the service may replace it with a later push while the device is off.
    ///
    /// Google passes 20 such pushes to a device, and then one in three minutes. Of the others it stores only 100. So
    /// there only the pushes to a silent device collapse, which are 15 minutes apart.
    public var isCollapsible: Bool { followsUnanswered || service != .fcm && server != WellKnownServer.google }

    var route: Route { Route(user: user, device: device, kind: kind, isWebhook: subscription == nil) }
}
