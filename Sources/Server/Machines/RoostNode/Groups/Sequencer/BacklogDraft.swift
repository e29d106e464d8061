import RoostCore
import RoostMessages
import RoostRegisters

/// A group's backlog as one round has read it, and what that round adds or delivers.
struct BacklogDraft: Sendable {
    private var stored: [UInt8] = []
    private var backlog = GroupBacklog()
    /// The members who lacked numbers at the read. They get nothing newer first, so their streams have no gaps.
    private(set) var behind: Set<Address> = []
    /// The debts that this round delivers; empty if it delivers the window.
    private var due: [GroupBacklog.Debt] = []
    /// The bodies that a majority of the owners has yet to store.
    private var batches: [[ReplicaRequest.Replicate.Entry]] = []

    /// Assumes an empty register. If that is wrong, the change is refused.
    init() {}

    init?(stored: [UInt8]) {
        guard let backlog = GroupBacklog(stored: stored) else { return nil }
        (self.stored, self.backlog, behind) = (stored, backlog, Set(backlog.debts.map(\.member.address)))
    }

    var change: StoredChange { .replace(stored, with: backlog.encode()) }

    /// The number up to which nobody needs a body. The sequence must be from before the read: a number in its window
    /// can still get a debt.
    func lastUnneeded(in order: GroupOrder) -> StreamNumber {
        backlog.debts.map(\.numbers.lowerBound).reduce(order.window.first?.number ?? order.next, min).previous
    }

    // MARK: Adding

    /// Adds messages for members who have not got them. Returns false if there is no room.
    mutating func add(_ missed: [(message: FanOut.Message, members: [Group.Member])], order: GroupOrder) -> Bool {
        var debts: [GroupBacklog.Debt] = []
        var rest: ArraySlice<(message: FanOut.Message, members: [Group.Member])> = missed[...]
        while let (first, members) = rest.popFirst() {
            var last: StreamNumber = first.number
            while rest.first?.message.number == last.next, rest.first?.members == members {
                last = rest.removeFirst().message.number
            }
            debts += members.map {
                .init(to: $0.address, since: $0.since, first: order.firstNumber(of: $0), numbers: first.number...last)
            }
        }
        var bytes: Int = 0
        for (message, _) in missed {
            bytes += message.body.count
            if batches.isEmpty || bytes > Limits.batchBytesMax {
                batches.append([])
                bytes = message.body.count
            }
            batches[batches.count - 1].append(
                .init(
                    number: message.number, bodyHash: SHA256.hash64(message.body), sentAt: message.sentAt,
                    isRetry: true, body: message.body))
        }
        return backlog.add(debts)
    }

    /// The next bodies for the owners. The highest version of the list lets them take a sender who is no member.
    func batch(of group: Address, token: GatewayToken) -> ReplicaRequest.Replicate {
        .init(
            token: token, recipient: group, sender: group.part(.backlog), key: .ofBacklog(of: group),
            messages: batches.first ?? [], listVersion: .highest)
    }

    /// Notes that a majority has that batch. Returns whether it was the last.
    mutating func batchStored() -> Bool {
        batches.removeFirst()
        return batches.isEmpty
    }

    // MARK: Catching up

    var isCatchingUp: Bool { !due.isEmpty }

    /// Selects the lowest numbers that members within reach lack.
    mutating func beginCatchUp(of group: Address, without cutOff: Set<Address>, count: Int) -> [GroupOrder.Assignment] {
        due = backlog.debts.filter { !cutOff.contains($0.member.address) }
        guard let oldest = due.map(\.numbers).min(by: { $0.lowerBound < $1.lowerBound }) else { return [] }
        return oldest.prefix(count).map { .init(number: $0, item: .message(.ofBacklog(of: group), $0), version: 0) }
    }

    func audience(of number: StreamNumber) -> [Group.Member] {
        due.filter { $0.numbers.contains(number) }.map(\.member)
    }

    /// Notes a delivery to all who are not cut off. Those whom no region has need nothing more.
    mutating func endCatchUp(at number: StreamNumber, without cutOff: Set<Address>, vanished: Set<Address>) {
        backlog.settle(behind.subtracting(cutOff), upTo: number)
        backlog.settle(vanished)
    }
}

extension StreamKey {
    /// The stream in a group's own mailbox with the bodies of its backlog, under their numbers in the sequence.
    static func ofBacklog(of group: Address) -> StreamKey { .ofGroup(group, since: 0) }
}
