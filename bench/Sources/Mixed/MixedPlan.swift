import RoostConnection
import RoostCore

/// The people and their conversations. A seed always gives the same plan.
struct MixedPlan: Sendable {
    /// A group and its members, by their indices in `people`.
    struct PlannedGroup: Sendable {
        /// `nil` on other servers than Roost.
        let address: Address?
        let members: [Int]
    }

    let people: [Credentials]
    let groups: [PlannedGroup]
    /// For each person, the people to whom it writes.
    let contacts: [[Int]]
    /// For each person, its groups of up to ten members, and the larger ones, by their indices in `groups`.
    let smallGroups: [[Int]]
    let largeGroups: [[Int]]
    /// The people who are away until the end.
    let absent: Set<Int>
    /// Identifies this run, so that messages of an earlier run are recognised.
    let run: UInt64

    private let addresses: Set<Address>

    static let contactsMax = 20
    static let smallSize = 10
    static let largeSize = 100

    /// Everybody is in a group of ten and, if there are enough people, in one of a hundred.
    static func groups(of people: Int) -> [[Int]] {
        let all = Array(0..<people)
        let large = people >= largeSize ? all.chunks(of: largeSize).filter { $0.count == largeSize } : []
        return all.chunks(of: smallSize).filter { $0.count > 1 }.map { Array($0) } + large.map { Array($0) }
    }

    init(people: [Credentials], groups: [PlannedGroup], awayPercent: Int = 0, seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var system = SystemRandomNumberGenerator()
        run = system.next()
        self.people = people
        self.groups = groups
        addresses = Set(people.compactMap { Address($0.user) } + groups.compactMap(\.address))
        contacts = people.indices.map { person in
            (0..<min(MixedPlan.contactsMax, people.count - 1)).map { _ in
                (person + 1 + random.below(people.count - 1)) % people.count
            }
        }
        // A regular pattern would leave some nodes without clients.
        absent = Set(people.indices.shuffled(using: &random).prefix(people.count * awayPercent / 100))
        func places(of person: Int, _ isOfSize: (Int) -> Bool) -> [Int] {
            groups.indices.filter { groups[$0].members.contains(person) && isOfSize(groups[$0].members.count) }
        }
        smallGroups = people.indices.map { person in places(of: person) { $0 <= MixedPlan.smallSize } }
        largeGroups = people.indices.map { person in places(of: person) { $0 > MixedPlan.smallSize } }
    }

    func readers(of conversation: Conversation) -> [Int] {
        switch conversation {
        case .person(let index): [index]
        case .group(let index): groups[index].members
        }
    }

    func address(of conversation: Conversation) -> Address? {
        switch conversation {
        case .person(let index): Address(people[index].user)
        case .group(let index): groups[index].address
        }
    }

    /// Whether a person or group belongs to this workload.
    func knows(_ address: Address) -> Bool { addresses.contains(address) }
}

/// A conversation with a person or a group, by its index in the plan.
enum Conversation: Hashable, Sendable {
    case person(Int)
    case group(Int)

    private static let groupBit: UInt64 = 1 << 32

    var code: UInt64 {
        switch self {
        case .person(let index): UInt64(index)
        case .group(let index): UInt64(index) | Conversation.groupBit
        }
    }

    init(code: UInt64) {
        let index = Int(code & (Conversation.groupBit - 1))
        self = code & Conversation.groupBit == 0 ? .person(index) : .group(index)
    }
}

/// The contents of a message's body: the author, the conversation, the number in it, and the time.
struct MixedMessage: Equatable, Sendable {
    static let headerBytes = 40

    let run: UInt64
    let author: Int
    let conversation: Conversation
    /// The number of the message, 1, 2, 3…, for this author and conversation.
    let number: Int
    let nanoseconds: UInt64

    init(run: UInt64, author: Int, conversation: Conversation, number: Int, nanoseconds: UInt64) {
        self.run = run
        self.author = author
        self.conversation = conversation
        self.number = number
        self.nanoseconds = nanoseconds
    }

    /// Parses the head of a body; `nil` if it is too short, or if the rest is not the padding.
    init?(_ body: ArraySlice<UInt8>, padding: [UInt8]) {
        guard body.count == MixedMessage.headerBytes + padding.count,
            body.dropFirst(MixedMessage.headerBytes).elementsEqual(padding)
        else { return nil }
        var reader = ByteReader(Array(body.prefix(MixedMessage.headerBytes)))
        do throws(ByteReaderError) {
            run = try reader.readUInt64()
            author = Int(clamping: try reader.readUInt64())
            conversation = Conversation(code: try reader.readUInt64())
            number = Int(clamping: try reader.readUInt64())
            nanoseconds = try reader.readUInt64()
        } catch {
            return nil
        }
    }

    func body(padding: [UInt8]) -> [UInt8] {
        var writer = ByteWriter(capacity: MixedMessage.headerBytes + padding.count)
        writer.writeFixed(run)
        writer.writeFixed(UInt64(author))
        writer.writeFixed(conversation.code)
        writer.writeFixed(UInt64(number))
        writer.writeFixed(nanoseconds)
        return writer.bytes + padding
    }
}
