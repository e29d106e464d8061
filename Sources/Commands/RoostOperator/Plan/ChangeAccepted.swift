/// The part of the answer of `POST /admin/v1/ring/change` that the commands read: the change is decided.
public struct ChangeAccepted: Codable, Equatable, Sendable {
    /// The epoch of the new ring.
    public var epoch: UInt64
}
