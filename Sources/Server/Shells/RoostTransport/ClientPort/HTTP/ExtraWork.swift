import RoostCore

/// An outbound event of a request that does the work of many. Its promise succeeds when the client's share allows it.
package struct ExtraWork: Sendable {
    /// In units of `WorkShares`.
    let units: Int
    let client: IPAddress

    package init(units: Int, client: IPAddress) { (self.units, self.client) = (units, client) }
}
