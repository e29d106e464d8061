import HeapModule
import RoostCore

/// Mailboxes with expiring messages, ordered by their earliest expiry. One entry per mailbox, so that a check only
/// touches mailboxes where something may be due.
package struct ExpiryQueue: Sendable {
    private struct Item: Comparable, Sendable {
        let expiry: MessageExpiry
        let user: Address

        static func < (left: Item, right: Item) -> Bool {
            left.expiry != right.expiry ? left.expiry < right.expiry : left.user < right.user
        }
    }

    private var items = Heap<Item>()
    /// The valid entry of each mailbox: the earliest one. Later ones in the heap are obsolete.
    private var firsts: [Address: MessageExpiry] = [:]

    package init() {}

    /// Whether no held message expires.
    var isEmpty: Bool { firsts.isEmpty }

    /// Notes that a message of the mailbox expires at this time.
    package mutating func note(_ expiry: MessageExpiry, in user: Address) {
        guard expiry.isAhead else { return }
        if let first = firsts[user], first <= expiry { return }
        firsts[user] = expiry
        items.insert(Item(expiry: expiry, user: user))
        // A sender whose messages have ever shorter lifetimes leaves one obsolete entry behind with each.
        guard items.count > 2 * firsts.count + ExpiryQueue.outrunMax else { return }
        items = Heap(firsts.map { Item(expiry: $0.value, user: $0.key) })
    }

    /// The heap is rebuilt when it has this many more obsolete entries than valid ones.
    private static let outrunMax = 1024

    /// Removes and returns a mailbox in which something may be due.
    package mutating func next(wallTime: WallTime) -> Address? {
        while let item = items.min, item.expiry.isDue(wallTime: wallTime) {
            items.removeMin()
            guard firsts[item.user] == item.expiry else { continue }
            firsts[item.user] = nil
            return item.user
        }
        return nil
    }
}
