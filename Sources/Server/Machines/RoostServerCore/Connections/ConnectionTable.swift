import RoostCore

/// Decides which connection to close when there are too many.
///
/// A new connection is always accepted. If its address has too many, the idlest one of that address is closed. If there
/// are too many in all, the idlest one of the address with the most connections is closed. Only connections without a
/// login are closed; logged-in clients are limited when they log in.
public struct ConnectionTable: Sendable {
    /// Identifies a connection; never reused.
    public typealias ID = UInt64

    private struct Entry {
        /// The address that the connection counts for; `nil` for a trusted proxy, which has no limit of its own.
        var key: IPAddress?
        var isLoggedIn = false
    }

    /// The connections of one address.
    private struct Share {
        var loggedIn = 0
        var others = RecencyList<ID>()
        var count: Int { loggedIn + others.count }
    }

    private let bounds: ConnectionBounds
    private var entries: [ID: Entry] = [:]
    private var shares: [IPAddress: Share] = [:]
    /// Addresses grouped by their number of connections without a login, and the largest such number.
    private var addresses: [Int: RecencyList<IPAddress>] = [:]
    private var othersMax = 0
    /// The connections without a login.
    private var others = RecencyList<ID>()
    private var loggedIn = 0

    /// Creates an empty table.
    public init(_ bounds: ConnectionBounds) {
        self.bounds = bounds
    }

    /// The number of connections.
    public var count: Int { entries.count }

    /// Records a new connection from an address; `nil` for a trusted proxy. Returns the connections to close, which are
    /// already removed from the table.
    public mutating func opened(_ id: ID, from address: IPAddress?) -> [ID] {
        entries[id] = Entry()
        others.use(id)
        var closing = moved(id, to: address)
        if entries.count > bounds.all, let idlest = idlestOfMost ?? others.first, idlest != id {
            closed(idlest)
            closing.append(idlest)
        }
        return closing
    }

    /// The idlest connection of the address with the most connections; `nil` if no address has more than one.
    private var idlestOfMost: ID? {
        guard othersMax > 1, let address = addresses[othersMax]?.first else { return nil }
        return shares[address]?.others.first
    }

    /// Records the client's address as reported by a proxy. Returns the connections to close.
    public mutating func moved(_ id: ID, to address: IPAddress?) -> [ID] {
        guard let entry = entries[id], !entry.isLoggedIn else { return [] }
        leaveShare(id, entry)
        let key = address?.limitKey
        entries[id]?.key = key
        guard let key else { return [] }
        shares[key, default: Share()].others.use(id)
        countOthers(of: key, from: (shares[key]?.others.count ?? 1) - 1)
        guard let share = shares[key], share.count > bounds.perAddress, let idlest = share.others.first, idlest != id
        else { return [] }
        closed(idlest)
        return [idlest]
    }

    /// Records a request of the client.
    public mutating func used(_ id: ID) {
        guard let entry = entries[id], !entry.isLoggedIn else { return }
        others.use(id)
        if let key = entry.key { shares[key]?.others.use(id) }
    }

    /// Whether the client can log in and stay.
    public func mayStay(_ id: ID) -> Bool {
        guard let entry = entries[id] else { return false }
        guard loggedIn < max(1, bounds.all - bounds.reserved) else { return false }
        return entry.key.map { (shares[$0]?.loggedIn ?? 0) < bounds.perAddress } ?? true
    }

    /// Records a login.
    public mutating func loggedIn(_ id: ID) {
        guard let entry = entries[id], !entry.isLoggedIn else { return }
        entries[id]?.isLoggedIn = true
        loggedIn += 1
        others.remove(id)
        guard let key = entry.key else { return }
        shares[key]?.others.remove(id)
        shares[key]?.loggedIn += 1
        countOthers(of: key, from: (shares[key]?.others.count ?? 0) + 1)
    }

    /// Removes a closed connection.
    public mutating func closed(_ id: ID) {
        guard let entry = entries.removeValue(forKey: id) else { return }
        if entry.isLoggedIn { loggedIn -= 1 } else { others.remove(id) }
        leaveShare(id, entry)
    }

    private mutating func leaveShare(_ id: ID, _ entry: Entry) {
        guard let key = entry.key else { return }
        if entry.isLoggedIn {
            shares[key]?.loggedIn -= 1
        } else {
            shares[key]?.others.remove(id)
            countOthers(of: key, from: (shares[key]?.others.count ?? 0) + 1)
        }
        if shares[key]?.count == 0 { shares[key] = nil }
    }

    /// Updates the index after an address gained or lost one connection without a login.
    private mutating func countOthers(of address: IPAddress, from before: Int) {
        addresses[before]?.remove(address)
        if addresses[before]?.count == 0 { addresses[before] = nil }
        let now = shares[address]?.others.count ?? 0
        if now > 0 { addresses[now, default: RecencyList()].use(address) }
        if now > othersMax || addresses[othersMax] == nil { othersMax = now }
    }
}
