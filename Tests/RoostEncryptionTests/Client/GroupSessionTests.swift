import RoostCore
import RoostEncryption
import Testing

/// Tests whole clients in groups whose members come and go.
@Suite struct GroupSessionTests {
    private let group: Address

    init() throws {
        group = try #require(Address("~5f0c2a91d3e4b687"))
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>, [0, 10])
    func `members talk while others come and go`(seed: UInt64, killedPercent: Int) throws {
        var conversation = Conversation(seed: seed)
        let alice = try conversation.register("alice", 1)
        let (bob, carol) = (try conversation.register("bob", 11), try conversation.register("carol", 21))
        let tablet = try conversation.link(12, by: bob)
        try conversation.change(group, by: alice)
        try conversation.runUntilIdle()
        try conversation.change(group, by: alice, added: [bob.user])
        try conversation.runUntilIdle()
        conversation.killedPercent = killedPercent
        var dice = SeededRandom(seed: seed)
        func talk(_ conversation: inout Conversation, _ readers: [Reader], _ name: String) throws {
            for number in 0..<12 {
                try conversation.write("\(name) \(number)", from: readers[dice.below(readers.count)], to: group)
                for _ in 0..<dice.below(15) { try conversation.step(readers[dice.below(readers.count)]) }
            }
        }
        try talk(&conversation, [alice, bob, tablet], "two people")
        try conversation.runUntilIdle()
        try conversation.change(group, by: bob, added: [carol.user])
        try talk(&conversation, [alice, bob, tablet], "with carol")
        try conversation.runUntilIdle()
        try conversation.change(group, by: alice, removed: [bob.user])
        try talk(&conversation, [alice, carol], "without bob")
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
        for (reader, client) in conversation.clients { #expect(client.allFailures.isEmpty, "\(reader)") }
        #expect(conversation.clients[carol]?.shown.isEmpty == false)
    }

    @Test func `people whom the server adds by itself read nothing`() throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        let mallory = try conversation.register("mallory", 31)
        try conversation.change(group, by: alice)
        try conversation.runUntilIdle()
        try conversation.change(group, by: alice, added: [bob.user])
        try conversation.runUntilIdle()
        conversation.cluster.change(group, added: [mallory.user])
        try conversation.runUntilIdle()
        try conversation.write("secret", from: alice, to: group)
        try conversation.write("from the stranger", from: mallory, to: group)
        try conversation.runUntilIdle(hours: 7)
        #expect(conversation.clients[alice]?.notices == [.strangers(group, [mallory.user])])
        #expect(conversation.clients[mallory]?.notices == [.membersUnconfirmed(group)])
        #expect(conversation.clients[bob]?.shown.map(\.content) == [.text("secret")])
        #expect(conversation.clients[mallory]?.shown.isEmpty == true)
        #expect(conversation.clients[mallory]?.lost.count == 1)
    }
}
