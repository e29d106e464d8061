import RoostCore
import RoostServerCore
import Testing

/// Who can write to a user, derived from lists and settings.
@Suite struct ConsentTests {
    private func name(_ text: String) throws -> UserName {
        try #require(UserName(text))
    }

    private func address(_ text: String) throws -> Address {
        try #require(Address(text))
    }

    @Test func `a sender's standing follows from the lists and the setting`() throws {
        var consent = Consent()
        consent.owner = try name("bob")
        #expect(consent.isOpen)
        #expect(consent.standing(of: try address("alice")) == .stranger)
        #expect(consent.people.add(try name("alice"), to: .contacts) == true)
        #expect(consent.standing(of: try address("alice")) == .contact)
        consent.firstMessages = .contacts
        #expect(!consent.isOpen)
        #expect(consent.standing(of: try address("alice")) == .contact)
        #expect(consent.standing(of: try address("carol")) == .asking)
        consent.firstMessages = .nobody
        #expect(consent.standing(of: try address("alice")) == .asking)
        #expect(consent.people.accept(try name("alice"), at: 1) == true)
        #expect(consent.standing(of: try address("alice")) == .accepted)
        #expect(consent.people.add(try name("alice"), to: .blocked) == true)
        #expect(consent.standing(of: try address("alice")) == .blocked)
        // Groups and the owner's other devices need no permission.
        #expect(consent.standing(of: try address("bob")) == .accepted)
        #expect(consent.standing(of: Address(group: 7)) == .accepted)
    }

    @Test func `a declined sender is kept away for a time, and accepting ends that`() throws {
        var consent = Consent()
        let (carol, sender) = (try name("carol"), try address("carol"))
        #expect(consent.people.decline(carol, until: 100) == true)
        #expect(consent.refuses(sender, at: 99))
        #expect(!consent.refuses(sender, at: 100))
        #expect(consent.people.accept(carol, at: 50) == true)
        #expect(!consent.refuses(sender, at: 99))
        #expect(consent.people.decline(carol, until: 100) == true)
        #expect(consent.people.accepted.isEmpty)
        #expect(consent.people.add(carol, to: .contacts) == true)
        #expect(!consent.refuses(sender, at: 99), "a contact can write at once")
        #expect(consent.people.add(carol, to: .blocked) == true)
        #expect(consent.refuses(sender, at: 100))
    }

    @Test func `in a full list, the earliest accepted sender must ask again`() throws {
        var people = People()
        for number in 0...Limits.acceptedMax {
            #expect(people.accept(try name("n\(number)"), at: WallTime(clamping: number)) == true)
        }
        #expect(people.accepted.entries.count == Limits.acceptedMax)
        #expect(people.accepted.time(of: try name("n0")) == nil)
        #expect(people.accepted.time(of: try name("n1")) == 1)
        #expect(try People(decoding: people.encode()) == people)
    }

    @Test func `contacts displace accepted senders, and the lists never exceed a register`() throws {
        var people = People()
        let tail = String(repeating: "x", count: 58)
        for number in 0..<Limits.acceptedMax {
            #expect(people.accept(try name(String(100_000 + number) + tail), at: WallTime(clamping: number)) == true)
        }
        #expect(people.encode().count <= 80 * 1024)
        var count = 0
        while people.add(try name(String(200_000 + count) + tail), to: .contacts) { count += 1 }
        #expect(count == People.bytesMax / 65)
        #expect(people.accepted.isEmpty)
        #expect(people.encode().count <= 80 * 1024)
    }
}
