import RoostCore

/// Five residents who have all written to each other, and who share a group.
struct Circle: Sendable {
    static let size = 5

    /// The kinds of circles, by the start of their members' names.
    enum Kind: String, Sendable {
        /// Two messages wait in each direction of each conversation.
        case idle = "user"
        /// The people of the day. Nothing waits for them.
        case active
    }

    /// What a run does with an idle circle. The uses are separate, so that no phase changes what another expects.
    enum Use: Sendable {
        case checked, writtenTo, rewritten

        init(ofCircle index: Int) {
            self = index % 10 == 0 ? .checked : index % 10 == 1 ? .writtenTo : .rewritten
        }
    }

    let members: [Resident]
    let group: GroupID
    /// The numbers that wait in each stream. Number 1 has been read.
    let waiting: [StreamNumber]

    init(_ index: Int, _ kind: Kind) throws {
        members = try (index * Circle.size..<(index + 1) * Circle.size).map { number in
            let digits = String(number)
            return try Resident("\(kind.rawValue)-\(String(repeating: "0", count: max(0, 7 - digits.count)))\(digits)")
        }
        group = GroupID(SHA256.hash64(of: "group of \(members[0].name)"))
        waiting = kind == .idle ? [2, 3] : []
    }

    func others(than member: Resident) -> [Resident] { members.filter { $0.device != member.device } }
}
