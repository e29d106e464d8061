import RoostConsensus
import RoostCore
import RoostRegisters
import RoostTestSize
import Testing

/// A group's member list and its changes.
@Suite("Member list of a group")
struct GroupListTests {
    /// The user with this number.
    static func user(_ number: Int) -> Address {
        guard let address = Address("user-\(number)") else { preconditionFailure("no name") }
        return address
    }

    static func group(with others: Range<Int> = 1..<1) throws -> Group {
        try Group.create(by: user(0), name: "tea", with: others.map(user), id: 1, at: 1).get()
    }

    private func refusal(_ edit: Group.Edit, by author: Address, of group: Group) -> Group.Refusal? {
        var group = group
        do throws(Group.Refusal) {
            try group.make(edit, by: author, id: 99, at: 1)
            return nil
        } catch {
            return error
        }
    }

    @Test func `a change that is not allowed is refused with its reason`() throws {
        let group = try Self.group(with: 1..<4)
        let (admin, member, stranger) = (Self.user(0), Self.user(1), Self.user(9))
        #expect(refusal(.rename("x"), by: stranger, of: group) == .notAMember)
        #expect(refusal(.rename("x"), by: member, of: group) == .notAnAdmin)
        #expect(refusal(.add([stranger]), by: member, of: group) == .notAnAdmin)
        #expect(refusal(.remove([member]), by: member, of: group) == .notAnAdmin)
        #expect(refusal(.dissolve, by: member, of: group) == .notAnAdmin)
        #expect(refusal(.leave, by: stranger, of: group) == .notAMember)
        #expect(refusal(.leave, by: admin, of: group) == .lastAdmin)
        #expect(refusal(.remove([admin]), by: admin, of: group) == .lastAdmin)
        #expect(refusal(.demote(admin), by: admin, of: group) == .lastAdmin)
        #expect(refusal(.add([member]), by: admin, of: group) == .alreadyIn)
        #expect(refusal(.promote(admin), by: admin, of: group) == .alreadyIn)
        #expect(refusal(.remove([stranger]), by: admin, of: group) == .notIn)
        #expect(refusal(.demote(member), by: admin, of: group) == .notIn)
        #expect(refusal(.add([]), by: admin, of: group) == .badRequest)
        #expect(refusal(.add([stranger, stranger]), by: admin, of: group) == .badRequest)
        #expect(refusal(.join(hash: [UInt8](repeating: 1, count: 32)), by: stranger, of: group) == .badLink)
        #expect(refusal(.join(hash: []), by: stranger, of: group) == .badLink)
        #expect(refusal(.revokeLink, by: admin, of: group) == .badLink)
        #expect(refusal(.leave, by: member, of: group) == nil)
        #expect(refusal(.handOver(to: member), by: admin, of: group) == nil)
    }

    @Test func `the picture is part of the group, and nodes without pictures can read all other groups`() throws {
        var group = try Self.group(with: 1..<2)
        let plain = group.encode()
        #expect(refusal(.setAvatar("cat"), by: Self.user(1), of: group) == .notAnAdmin)
        try group.make(.setAvatar("cat"), by: Self.user(0), id: 2, at: 1)
        #expect(try Group(decoding: group.encode()) == group && group.avatar == "cat")
        let event = try #require(group.events.last)
        #expect(
            String(decoding: event.body(in: group), as: UTF8.self)
                == #"{"version":2,"event":"avatarChanged","by":"user-0","avatar":"cat"}"#)
        #expect(plain.first == 1 && group.encode().first == 2)
        try group.make(.setAvatar(""), by: Self.user(0), id: 3, at: 1)
        #expect(try Group(decoding: group.encode()) == group)
        group.markPublished([(version: 3, number: 3)])
        #expect(group.encode().first == 1)
    }

    @Test func `the group is full at 1024 members`() throws {
        var group = try Self.group(with: 1..<Limits.groupMembersMax)
        #expect(group.count == 1024)
        #expect(refusal(.add([Self.user(2000)]), by: Self.user(0), of: group) == .full)
        try group.make(.remove([Self.user(5)]), by: Self.user(0), id: 2, at: 1)
        #expect(refusal(.add([Self.user(2000)]), by: Self.user(0), of: group) == nil)
        #expect(refusal(.add([Self.user(2000), Self.user(2001)]), by: Self.user(0), of: group) == .full)
    }

    @Test func `a link admits anybody who has it, until it is revoked or replaced`() throws {
        let (first, second) = ([UInt8](repeating: 1, count: 32), [UInt8](repeating: 2, count: 32))
        var group = try Self.group()
        try group.make(.makeLink(hash: first), by: Self.user(0), id: 2, at: 1)
        #expect(refusal(.join(hash: second), by: Self.user(1), of: group) == .badLink)
        try group.make(.join(hash: first), by: Self.user(1), id: 3, at: 1)
        #expect(group.contains(Self.user(1)) && group.member(Self.user(1))?.isAdmin == false)
        #expect(refusal(.join(hash: first), by: Self.user(1), of: group) == .alreadyIn)
        try group.make(.makeLink(hash: second), by: Self.user(0), id: 4, at: 1)
        #expect(refusal(.join(hash: first), by: Self.user(2), of: group) == .badLink)
        try group.make(.revokeLink, by: Self.user(0), id: 5, at: 1)
        #expect(refusal(.join(hash: second), by: Self.user(2), of: group) == .badLink)
    }

    @Test func `the number of changes without a number is limited, and no change is made twice`() throws {
        var group = try Self.group()
        for number in 2...UInt64(Limits.groupChangesPendingMax) {
            try group.make(.rename(#require(GroupName("n\(number)"))), by: Self.user(0), id: number, at: 1)
        }
        #expect(refusal(.rename("x"), by: Self.user(0), of: group) == .busy)
        let before = group
        try group.make(.rename("n5"), by: Self.user(0), id: 5, at: 1)
        #expect(group == before)
        group.markPublished([(version: 1, number: 1)])
        #expect(refusal(.rename("x"), by: Self.user(0), of: group) == nil)
    }

    @Test func `nothing can change in a dissolved group`() throws {
        var group = try Self.group(with: 1..<3)
        try group.make(.dissolve, by: Self.user(0), id: 2, at: 1)
        #expect(group.count == 0 && group.members(at: 1).count == 3)
        #expect(refusal(.rename("x"), by: Self.user(0), of: group) == .unknown)
        group.markPublished([(version: 1, number: 1), (version: 2, number: 2)])
        #expect(group.members.isEmpty)
    }

    /// A model of the member list: the members by version.
    @Test(arguments: TestSize.sample(UInt64(1)...60))
    func `the list knows the members of every version that is not published yet`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var group = try Self.group(with: 1..<3)
        var history: [GroupVersion: Set<Address>] = [0: [], 1: Set((0..<3).map(Self.user))]
        var numbers: [GroupVersion: StreamNumber] = [:]
        for step in 2..<200 {
            let somebody = Self.user(random.below(6))
            let edit: Group.Edit =
                switch random.below(5) {
                case 0, 1: .add([somebody])
                case 2, 3: .remove([somebody])
                default: .rename(GroupName("n\(step)") ?? "n")
                }
            let old = group.version
            var now = history[old] ?? []
            do throws(Group.Refusal) {
                try group.make(edit, by: Self.user(0), id: UInt64(step), at: 1)
                if case .add = edit { now.insert(somebody) }
                if case .remove = edit { now.remove(somebody) }
                #expect(group.version == old.next)
                history[group.version] = now
            } catch {
                #expect(group.version == old)
            }
            #expect(Set(group.presentMembers.map(\.address)) == history[group.version])
            #expect(group.count == history[group.version]?.count)
            if random.below(4) == 0, group.publishedVersion < group.version {
                let unpublished = group.publishedVersion.next...group.version
                let published = unpublished.prefix(1 + random.below(unpublished.count)).map {
                    (version: $0, number: StreamNumber(clamping: $0.rawValue * 10))
                }
                for entry in published { numbers[entry.version] = entry.number }
                group.markPublished(published)
            }
            for version in group.publishedVersion...group.version {
                #expect(Set(group.members(at: version).map(\.address)) == history[version])
                if version > group.publishedVersion {
                    let both = (history[version] ?? []).union(history[version.previous] ?? [])
                    #expect(Set(group.audience(ofEvent: version).map(\.address)) == both)
                    #expect(group.event(version)?.version == version)
                }
            }
            for member in group.members { #expect(member.firstNumber == numbers[member.since] ?? 0) }
            #expect(try Group(decoding: group.encode()) == group)
        }
    }

    @Test func `a creation recognises its own result, and another group with the same number`() throws {
        let group = try Self.group()
        let other = try Group.create(by: Self.user(1), name: "tea", with: [], id: 2, at: 1).get()
        let value = group.encode()
        #expect(GroupChange.create(group).apply(to: []) == .write(value))
        #expect(GroupChange.create(group).apply(to: value) == .keep)
        #expect(GroupChange.create(other).apply(to: value) == .refuse(reason: Group.Refusal.exists.rawValue))
        #expect(
            GroupChange.edit(.leave, by: Self.user(0), id: 3, at: 1).apply(to: [])
                == .refuse(reason: Group.Refusal.unknown.rawValue))
        #expect(
            GroupChange.markPublished([]).apply(to: [77]) == .refuse(reason: Group.Refusal.unreadable.rawValue))
    }

    @Test func `a cluster may allow fewer members: larger groups can lose members but not add any`() throws {
        let author = Self.user(0)
        func size(of group: Group, after edit: Group.Edit) throws -> Int {
            let change = GroupChange.edit(edit, by: author, id: 5, at: 1, membersMax: 3)
            switch change.apply(to: group.encode()) {
            case .write(let value): return try #require(Group(stored: value)).count
            case .keep: return group.count
            case .refuse(let reason): throw try #require(Group.Refusal(rawValue: reason))
            }
        }
        #expect(try size(of: Self.group(with: 1..<2), after: .add([Self.user(7)])) == 3)
        #expect(throws: Group.Refusal.full) { try size(of: Self.group(with: 1..<3), after: .add([Self.user(7)])) }
        let large = try Self.group(with: 1..<6)
        #expect(throws: Group.Refusal.full) { try size(of: large, after: .add([Self.user(7)])) }
        #expect(try size(of: large, after: .remove([Self.user(1)])) == 5)
        #expect(try size(of: large, after: .rename("five o'clock")) == 6)
    }
}
