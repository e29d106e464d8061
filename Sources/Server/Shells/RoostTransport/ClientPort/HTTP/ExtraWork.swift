import RoostCore

/// An outbound event of a request that does the work of many. Its promise succeeds when the client's share allows it.
struct ExtraWork: Sendable {
    /// In units of `WorkShares`.
    let units: Int
    let client: IPAddress
}
