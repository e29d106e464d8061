import RoostCore
import RoostRegisters

/// Devices that append to the same device chains through several nodes at once, and others that read them.
struct ChainLoad: Sendable {
    /// The chain of one user, as the clients know it.
    struct Chain: Sendable {
        let user: UserName
        /// The longest chain that anybody has read.
        var known: [ChainEntry] = []
        /// The last entry of each append that was confirmed, by the length of the chain up to it.
        var confirmed: [Int: ChainEntry] = [:]
        /// No read that begins now may return fewer entries.
        var lengthMin = 0
        /// How many clients have read the whole chain.
        private(set) var reads = 0

        /// An append was confirmed.
        mutating func confirm(_ last: ChainEntry, length: Int) {
            confirmed[length] = last
            lengthMin = max(lengthMin, length)
        }

        /// Somebody has read the whole chain. Returns what is wrong with it; `nil` if nothing is.
        mutating func read(_ entries: [ChainEntry], lengthMin: Int) -> String? {
            reads += 1
            guard entries.count >= lengthMin else {
                return "\(user) has \(entries.count) entries, after somebody knew of \(lengthMin)"
            }
            guard entries.starts(with: known.prefix(entries.count)) else { return "two reads of \(user) contradict" }
            for (length, last) in confirmed where length <= entries.count && entries[length - 1] != last {
                return "\(user) has lost entry \(length - 1), which was confirmed"
            }
            if entries.count > known.count { known = entries }
            self.lengthMin = max(self.lengthMin, entries.count)
            return nil
        }
    }

    /// The work of one client.
    struct Operation: Sendable {
        /// The request that it waits for.
        enum Stage: Sendable {
            /// Reading the keys before an append, and moving old entries to a page.
            case preparing(PageMove)
            /// Appending entries, of which this is the last.
            case appending(ChainEntry, length: Int)
            /// Reading the keys, which say how many pages there are.
            case reading
            /// Reading the pages. Contains the entries so far.
            case readingPages(PublishedKeys, [ChainEntry])
        }

        let chain: Int
        let node: Int
        /// The length that a read must have.
        let lengthMin: Int
        var stage: Stage
    }

    /// Register requests with this token or a higher one belong to device chains.
    static let firstToken: UInt64 = 1 << 44

    var chains: [Chain] = []
    var operations: [Operation] = []
    /// The operations that wait for an answer.
    var open: Set<Int> = []

    /// Whether a client waits for an answer.
    var isBusy: Bool { !open.isEmpty }

    /// A node died: clients that waited for it have vanished, and their last requests may still take effect.
    mutating func nodeDied(_ node: Int) {
        open = open.filter { operations[$0].node != node }
    }
}
