import RoostCore
import RoostPush

/// What the resources need to know about the node's push services.
public protocol PushProvider: Sendable {
    /// The services that the operator has set up.
    var services: [PushService] { get }

    /// The cluster's public VAPID key. Throws if its owners cannot be reached.
    func publicKey() async throws -> [UInt8]

    /// Why no push to this subscription could ever succeed; `nil` if one could.
    func objection(to subscription: PushSubscription) -> String?

    /// Somebody has asked for the keys of a person who has none.
    func noteKeyless(_ name: UserName)
}
