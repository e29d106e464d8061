import RoostCore
import RoostMailbox
import RoostNode
import Testing

@Suite("The accounts in memory")
struct AccountTableTests {
    @Test func `a slot lists its entries by name, and an account leaves with its parts`() throws {
        var bench = try ReplicaBench()
        let part: Address = try #require(bench.bob.withheld)
        for address in [part, bench.alice] { _ = bench.accounts.add(address, of: bench.slot) }
        #expect(bench.accounts.users(of: bench.slot) == [bench.alice, bench.bob, part])
        _ = bench.accounts.remove(bench.bob, sessions: &bench.sessions, freed: &bench.freed)
        #expect(bench.accounts.users(of: bench.slot) == [bench.alice])
    }
}
