import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import Testing

/// Merging the owners' pages of a list of accounts.
@Suite struct AccountPageTests {
    /// Each register's value is its round, and is empty in round 9.
    private func page(_ rounds: KeyValuePairs<String, UInt8>, endsAt end: String? = nil) throws -> CopyPage {
        let items: [CopyItem] = try rounds.map { name, round in
            let ballot = Ballot(round: UInt64(round), proposer: UniqueID(high: 1, low: 1))
            let state = RegisterState(promised: ballot, accepted: ballot, value: round == 9 ? [] : [round])
            return .register(try #require(Address(name)), state)
        }
        let last: Address? = end.flatMap { Address($0) }
        let key = StreamKey(device: 1, stream: 1)
        return CopyPage(items: items, next: last.map { CopyCursor(user: $0, part: .stream, key: key, reader: $0) })
    }

    private func texts(_ page: AccountPage) -> [String] { page.values.map { "\($0.key) \($0.value)" }.sorted() }

    @Test func `the highest ballot wins, also if its value is empty`() throws {
        let pages = [try page(["ann": 1, "bob": 3, "eve": 1]), try page(["ann": 2, "bob": 1, "cid": 1, "eve": 9])]
        #expect(texts(AccountPage(pages)) == ["ann [2]", "bob [3]", "cid [1]"])
        #expect(AccountPage(pages.reversed()) == AccountPage(pages))
        #expect(AccountPage(pages).next == nil)
    }

    @Test func `a page ends with the shortest answer, and has no other items of an older node`() throws {
        let older = try page(["ann": 1, "ann/created": 1, "ann/keys": 1, "bob": 2], endsAt: "bob")
        let merged = AccountPage([try page(["ann": 1, "bob": 1, "cid": 1], endsAt: "cid"), older])
        #expect(texts(merged) == ["ann [1]", "ann/created [1]", "bob [2]"])
        #expect(merged.next?.text == "bob")
    }
}
