import RoostCore
import RoostNode
import Testing

@Suite("The choice of the accounts that leave")
struct AccountCacheTests {
    @Test func `a used account gets a second chance`() throws {
        let bob: Address = try #require(Address("bob"))
        var cache = AccountCache()
        _ = cache.add(bob, of: Slot(0))
        cache.use(bob)
        cache.time = .zero + .seconds(60)
        let chosen: [Whole?] = [cache.advance(), cache.advance()]
        #expect(chosen == [nil, Whole(of: bob, in: Slot(0))])
    }
}
