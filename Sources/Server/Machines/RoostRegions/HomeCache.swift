import RoostCore

/// The homes of users and groups in other regions. They are hints: owners refuse what is not at home with them, so a
/// missing or wrong one only costs a search.
public struct HomeCache: Sendable {
    private let capacity: Int
    /// Two generations. The older one is dropped when the newer one is full.
    private var newer: [Address: ClusterID] = [:]
    private var older: [Address: ClusterID] = [:]

    /// Makes a cache that keeps the `capacity` latest homes, and at most twice as many.
    public init(capacity: Int) { self.capacity = capacity }

    /// The home of a user, group or claim.
    public subscript(whole: Address) -> ClusterID? { newer[whole] ?? older[whole] }

    /// Sets a home; `nil` for the node's own region.
    public mutating func note(_ home: ClusterID?, of whole: Address) {
        older[whole] = nil
        newer[whole] = home
        if newer.count >= capacity { older = exchange(&newer, with: [:]) }
    }
}
