import RoostCore
import RoostRegisters
import RoostServerCore
import Testing

struct StoredKindTests {
    private let group = Address(group: 7)
    private let alice: Address

    init() throws { alice = try #require(Address("alice")) }

    @Test(arguments: StoredKind.allCases.filter { $0.rules.place != .other })
    func `a part is found by its address, but only at its own place`(kind: StoredKind) {
        let (own, other): (Address, Address) = kind.rules.place == .ofUser ? (alice, group) : (group, alice)
        #expect(own.part(kind).storedKind == kind)
        #expect(other.part(kind).storedKind != kind)
    }

    @Test(arguments: StoredKind.allCases)
    func `a row promises only what its place allows`(kind: StoredKind) {
        let rules: StoredKind.Rules = kind.rules
        if rules.deletion == .empty || rules.release == .empty { #expect(rules.place == .ofUser) }
        if rules.place == .ofCluster { #expect(rules.move == .stay) }
        #expect((rules.backup == .asMedia) == [.file, .avatar, .fileCopy].contains(kind))
        // A lost account is released without the steps of a deletion.
        if rules.deletion == .empty { #expect(rules.release == .empty) }
    }

    @Test func `the addresses that other code makes are in the table`() {
        let made: [Address] = [People.part, JoinedGroups.part, PublishedKeys.part].map { alice.part($0) }
        #expect(made.map(\.storedKind) == [.people, .groups, .keys])
        for page in 0..<Limits.chainEntriesMax / ChainPage.entryCount {
            #expect(alice.chainPage(page).storedKind == .chainPage)
        }
        #expect(HomeChange.claim(of: alice).storedKind == .firstHome)
        #expect([alice, group, .claim(mobile: "+4930123456")].map(\.storedKind) == [.account, .group, .handle])
    }

    @Test func `each region has its own marks and records, also those of a later release`() {
        let regional: [Address] = [alice.part(.home), group.part(.home), group.part(.signUp), group.part("later")]
        let atHome: [Address] = [
            alice, group, .claim(mobile: ""), group.part(.order), alice.part(.push), alice.chainPage(0),
            alice.part("later"),
        ]
        #expect((regional + atHome).filter(\.isRegional) == regional)
    }

    @Test func `a start reports only values that their kind cannot decode`() {
        #expect(StoredKind.people.canRead(People().encode()) && StoredKind.account.canRead([]))
        #expect(!StoredKind.people.canRead([9]) && !StoredKind.home.canRead([9]))
        #expect(StoredKind.push.canRead([9]))
    }
}
