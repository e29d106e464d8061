import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// Continues one group after a rewind: first its list, then its sequence, whose generation shows that both are done.
/// Each change swaps the value that was read. So any number of owners may do this at once, and stop at any point.
struct GroupRewind: Sendable {
    /// What follows an answer.
    enum Next: Sendable {
        case read(Address)
        case propose(StoredChange, at: Address)
        case done
        case failed
    }

    private enum Step: Sendable {
        case readingList
        /// The sequence is read after the list. If it is still outdated, that list has not been published since.
        case readingOrder(list: [UInt8])
        case changingList(thenOrder: StoredChange)
        case changingOrder
    }

    private let group: Address
    private let rewind: Restoration
    private var step: Step = .readingList

    /// The first answer must be that of a read of the group's list.
    init(of group: Address, after rewind: Restoration) {
        (self.group, self.rewind) = (group, rewind)
    }

    private var orderKey: Address { group.part(.order) }

    mutating func answered(_ value: [UInt8]) -> Next {
        switch step {
        case .readingList:
            step = .readingOrder(list: value)
            return .read(orderKey)
        case .readingOrder(let list):
            return plan(list: list, order: value)
        case .changingList(let change):
            return changeOrder(change)
        case .changingOrder:
            return .done
        }
    }

    private mutating func plan(list oldList: [UInt8], order oldOrder: [UInt8]) -> Next {
        guard var list = Group(stored: oldList), let order = GroupOrder(stored: oldOrder) else { return .failed }
        guard rewind.outdates(order) else { return .done }
        func continuing(at next: StreamNumber) -> StoredChange {
            let new = GroupOrder(next: next, version: list.publishedVersion, generation: rewind.groupGeneration)
            return .replace(oldOrder, with: new.encode())
        }
        let first: GroupEvent? = list.events.first.flatMap { $0.at >= rewind.restoredAt ? $0 : nil }
        if first?.kind == .created, oldOrder.isEmpty { return changeOrder(continuing(at: order.next)) }
        let next: StreamNumber = max(rewind.groupNumber, order.next)
        if first?.kind == .restored { return changeOrder(continuing(at: next)) }
        list.resume(at: rewind.groupVersion, time: rewind.restoredAt)
        step = .changingList(thenOrder: continuing(at: next))
        return .propose(.replace(oldList, with: list.encode()), at: group)
    }

    private mutating func changeOrder(_ change: StoredChange) -> Next {
        step = .changingOrder
        return .propose(change, at: orderKey)
    }
}
