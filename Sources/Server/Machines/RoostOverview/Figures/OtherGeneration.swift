/// A running node of another cluster in the same line of restores. Clients take both clusters for one.
package struct OtherGeneration: Codable, Sendable {
    /// Its peer address.
    package let address: String
    /// Whether its cluster was restored later than this one; `nil` if that is not known.
    package let isNewer: Bool?

    package init(address: String, isNewer: Bool?) {
        (self.address, self.isNewer) = (address, isNewer)
    }
}
