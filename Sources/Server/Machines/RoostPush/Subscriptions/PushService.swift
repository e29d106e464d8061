/// The ways in which a push travels. The raw values appear in the protocol and in metrics.
public enum PushService: String, CaseIterable, Sendable {
    /// RFC 8030, for browsers and UnifiedPush.
    case webPush
    /// Apple's service.
    case apns
    /// Google's Firebase Cloud Messaging.
    case fcm
    /// The operator's own gateway. It needs no subscription.
    case webhook
}
