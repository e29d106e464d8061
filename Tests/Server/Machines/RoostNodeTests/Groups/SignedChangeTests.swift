import Foundation
import RoostCore
import RoostNode
import Testing

/// Changes of a group that a member's device has signed.
@Suite struct SignedChangeTests {
    private let bytes = (0..<64).map { UInt8($0 * 4 + 3) }
    private let admin = GroupListTests.user(0)
    private let new = GroupListTests.user(9)

    private func add(to group: inout Group, version: UInt32, isInvitation: Bool = false) throws(Group.Refusal) {
        let signature = GroupSignature(bytes, device: .highest, version: version, isInvitation: isInvitation)
        try group.make(.add([new]), by: admin, id: 2, at: 1, signature: signature)
    }

    private func body(_ version: GroupVersion, of group: Group) throws -> String {
        let stored = try Group(decoding: group.encode())
        #expect(stored == group)
        return String(decoding: try #require(stored.event(version)).body(in: stored), as: UTF8.self)
    }

    @Test func `a signed change must create the next version, but an invitation holds`() throws {
        var group = try GroupListTests.group()
        for version: UInt32 in [0, 1, 3, .max] {
            #expect(throws: Group.Refusal.changedMeanwhile) { try add(to: &group, version: version) }
        }
        try add(to: &group, version: 1, isInvitation: true)
        #expect(try body(2, of: group).contains(#""invitedAt":1,"#))
    }

    @Test func `every sequencer sends the list of the event's version, whatever has changed since`() throws {
        var group = try GroupListTests.group(with: 1..<2)
        for _ in 0..<2 { try add(to: &group, version: 2) }
        let expected = """
            {"version":2,"event":"added","by":"user-0","members":["user-9"],"device":"18446744073709551615",\
            "signature":"\(Data(bytes).base64EncodedString())","hasLink":false,"list":["user-0","user-1","user-9"]}
            """
        #expect(try body(2, of: group) == expected)
        try group.make(.leave, by: GroupListTests.user(1), id: 3, at: 1)
        try group.make(.makeLink(hash: Array(bytes.prefix(32))), by: admin, id: 4, at: 1)
        group.markPublished([(1, 1)])
        #expect(try body(2, of: group) == expected)
        group.markPublished([(2, 2)])
        #expect(group.encode().first == 1, "without signatures, the group has the format of cluster version 5")
    }

    @Test func `a list that does not fit into a message is left out`() throws {
        let names = (1000..<2000).compactMap { Address(String(repeating: "a", count: 60) + "\($0)") }
        var group = try Group.create(by: admin, name: "tea", with: names, id: 1, at: 1).get()
        try add(to: &group, version: 2)
        #expect(try body(2, of: group).hasSuffix(#"=="}"#))
    }
}
