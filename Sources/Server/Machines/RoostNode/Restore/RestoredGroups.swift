import OrderedCollections
import RoostCore

/// The groups of a shard that have yet to tell their members of a restore. All groups have that event at once, and each
/// loads its members' accounts, so they take turns.
package struct RestoredGroups: Sendable {
    /// No turn begins while the shard has this many rounds, but for one in ``callsMax`` calls.
    package static let roundsMax = 8
    package static let callsMax = 10

    /// The groups that this node sequences, and those for which it only stands in.
    private var own: OrderedSet<Address> = []
    private var others: OrderedSet<Address> = []
    private var callsWithoutTurn = 0

    package init() {}

    package var isEmpty: Bool { own.isEmpty && others.isEmpty }

    /// The group that was added last comes first, also if it was there before: somebody may wait for it.
    package mutating func add(_ group: Address, isOwn: Bool) {
        func put(into queue: inout OrderedSet<Address>) {
            let index: Int = queue.append(group).index
            queue.swapAt(index, queue.count - 1)
        }
        if isOwn { put(into: &own) } else { put(into: &others) }
    }

    /// Removes the groups whose turn it is. Own groups come first: by then, other nodes have mostly done theirs.
    package mutating func takeTurns(besideRounds rounds: Int, hasWork: (Address) -> Bool) -> [Address] {
        callsWithoutTurn += 1
        let room = max(Self.roundsMax - rounds, callsWithoutTurn >= Self.callsMax ? 1 : 0)
        var turns: [Address] = []
        while turns.count < room, !isEmpty {
            let group = own.isEmpty ? others.removeLast() : own.removeLast()
            if hasWork(group) { turns.append(group) }
        }
        if !turns.isEmpty { callsWithoutTurn = 0 }
        return turns
    }
}
