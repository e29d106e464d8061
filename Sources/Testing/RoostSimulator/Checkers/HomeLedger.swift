import RoostCore
import RoostRegisters

/// Where users, groups and handles are at home. The simulator derives it from the records that nodes log.
struct HomeLedger: Sendable {
    private struct Home: Sendable {
        var region: Int
        /// The move that has led here.
        var version: UInt64 = 0
        /// The first home, and all targets of moves.
        var hosts: Set<Int>
        var released: [HomeMark] = []
    }

    private var homes: [Address: Home] = [:]
    /// The users for whom a move has begun, in that order.
    private(set) var movers: [Address] = []
    /// The number of moves that have reached their targets.
    private(set) var moves: Int = 0

    /// `nil` in a single cluster, and for a name that no region has.
    func region(of whole: Address) -> Int? { homes[whole]?.region }

    func areNeighbours(_ one: Address, _ other: Address) -> Bool { region(of: one) == region(of: other) }

    /// Whether a region may have had data of a user that it must not keep.
    func isFormer(_ region: Int, of whole: Address) -> Bool {
        homes[whole].map { $0.region != region && $0.hosts.contains(region) } ?? false
    }

    /// A node of a region logs a value for a name. Returns false if the name belongs to another region.
    mutating func stored(_ whole: Address, in region: Int) -> Bool {
        if homes[whole] == nil { homes[whole] = Home(region: region, hosts: [region]) }
        return homes[whole]?.hosts.contains(region) == true
    }

    /// A node of a region logs a mark. Returns whether the user is at home there from now on.
    mutating func marked(_ mark: HomeMark, of user: Address, in region: Int) -> Bool {
        guard var home = homes[user] else { return false }
        defer { homes[user] = home }
        if !movers.contains(user) { movers.append(user) }
        if mark.stage == .arriving { home.hosts.insert(region) }
        if mark.stage == .released, !home.released.contains(mark) { home.released.append(mark) }
        guard mark.stage == .here, mark.version > home.version, home.released.contains(mark.at(.released))
        else { return false }
        (home.region, home.version) = (region, mark.version)
        moves += 1
        return true
    }
}
