import RoostConsensus
import RoostCore

/// Which numbers of a group have not reached which members, because their regions were cut off. Stored in the register
/// at the group's part `backlog`. The bodies are in a stream of the group's mailbox.
public struct GroupBacklog: RegisterValue, Equatable {
    /// Consecutive numbers that one membership lacks. The member list may have forgotten that membership.
    public struct Debt: Equatable, Sendable {
        /// The membership, with the number of its first event.
        public let member: Group.Member
        /// The numbers in the group's sequence.
        public fileprivate(set) var numbers: ClosedRange<StreamNumber>

        /// Makes a debt.
        public init(to address: Address, since: GroupVersion, first: StreamNumber, numbers: ClosedRange<StreamNumber>) {
            var member = Group.Member(address: address, isAdmin: false, since: since)
            member.firstNumber = first
            (self.member, self.numbers) = (member, numbers)
        }

        fileprivate var rank: (Address, GroupVersion, StreamNumber) {
            (member.address, member.since, numbers.lowerBound)
        }
    }

    /// How many bytes a debt can grow by when its first number rises.
    private static let growthMax: Int = 5
    private static let formatVersion: UInt8 = 1

    /// Sorted by member, membership and numbers.
    public private(set) var debts: [Debt] = []

    /// Makes an empty backlog.
    public init() {}

    /// Adds debts, and joins those that touch. Returns false, and changes nothing, if there is no room.
    public mutating func add(_ new: [Debt]) -> Bool {
        var joined: [Debt] = []
        for debt in (debts + new).sorted(by: { $0.rank < $1.rank }) {
            if let last = joined.last, last.member == debt.member,
                debt.numbers.lowerBound.previous <= last.numbers.upperBound
            {
                let end: StreamNumber = max(last.numbers.upperBound, debt.numbers.upperBound)
                joined[joined.count - 1].numbers = last.numbers.lowerBound...end
            } else {
                joined.append(debt)
            }
        }
        var grown = GroupBacklog()
        grown.debts = joined
        guard grown.encode().count + joined.count * Self.growthMax <= RegisterState.valueBytesMax else { return false }
        self = grown
        return true
    }

    /// Notes that these members need nothing up to a number.
    public mutating func settle(_ members: Set<Address>, upTo number: StreamNumber = .highest) {
        debts.removeAll { members.contains($0.member.address) && $0.numbers.upperBound <= number }
        for (index, debt) in debts.enumerated() where members.contains(debt.member.address) {
            debts[index].numbers = max(debt.numbers.lowerBound, number.next)...debt.numbers.upperBound
        }
    }

    // MARK: Encoding

    /// Encodes the backlog. An empty one has no bytes.
    public func encode() -> [UInt8] {
        guard !debts.isEmpty else { return [] }
        var writer = ByteWriter(capacity: 8 + debts.count * 24)
        writer.write(GroupBacklog.formatVersion)
        writer.writeCount(debts.count)
        for debt in debts {
            writer.write(debt.member.address)
            writer.writeNumber(debt.member.since)
            writer.writeNumber(debt.member.firstNumber)
            writer.writeNumber(debt.numbers.lowerBound)
            writer.writeNumber(debt.numbers.upperBound)
        }
        return writer.bytes
    }

    /// Decodes the output of ``encode()``.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        guard !bytes.isEmpty else { return }
        var reader = ByteReader(bytes)
        guard try reader.readByte() == GroupBacklog.formatVersion else { throw .invalidValue(field: "backlog version") }
        for _ in 0..<(try reader.readCount(limit: bytes.count)) {
            let (address, since): (Address, GroupVersion) = (try reader.readAddress(), try reader.readNumber())
            let first: StreamNumber = try reader.readStreamNumber()
            let from: StreamNumber = try reader.readStreamNumber()
            let upTo: StreamNumber = try reader.readStreamNumber()
            guard address.kind == .user, from > 0, from <= upTo else { throw .invalidValue(field: "debt of a backlog") }
            debts.append(Debt(to: address, since: since, first: first, numbers: from...upTo))
        }
        try reader.finish()
    }

    /// Decodes the backlog in a register's value; `nil` if this version cannot read it.
    public init?(stored value: [UInt8]) {
        do throws(ByteReaderError) {
            self = try GroupBacklog(decoding: value)
        } catch {
            return nil
        }
    }
}
