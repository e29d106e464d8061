import RoostCore

/// The instructions of a ``PushMachine`` to its shell.
public enum PushAction: Equatable, Sendable {
    /// Ask the user's shard what waits. Answer with a `report` event.
    case inspect(Address)
    /// Make one attempt. Answer with `finished`.
    case send(Push)
    /// Remove the user's subscriptions that have lost their device, and the one that is gone, if any.
    case prune(Address, gone: PushSubscription?)
    /// All attempts have failed, and the push has become useless.
    case expired(Push)
}
