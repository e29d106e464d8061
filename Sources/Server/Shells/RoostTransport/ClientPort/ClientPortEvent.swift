/// What a port did to protect its clients from each other.
public enum ClientPortEvent: Equatable, Sendable {
    /// It closed this many connections without a login to make room for others.
    case crowdedOut(Int)
    /// A connection began to wait for its share of work.
    case delayed
    /// It stopped accepting connections from an address for some seconds.
    case addressBlocked
}
