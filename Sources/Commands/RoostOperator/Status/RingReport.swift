/// The part of `GET /admin/v1/ring` that the commands read.
public struct RingReport: Codable, Equatable, Sendable {
    /// The id of the cluster among its nodes. A restore changes it.
    public var cluster: String
    /// The names of the members.
    public var members: [String]
    /// The names of the owners of each slot.
    public var slots: [[String]]
}
