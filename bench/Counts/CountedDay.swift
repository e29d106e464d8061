import RoostCore
import RoostRing

/// The load of `./bench/compare --capacity`. Each person writes every ten seconds. Of a hundred messages, 80 go to one
/// of 20 contacts, 15 to a group of ten and 5 to a group of a hundred.
final class CountedDay {
    private static let contacts: Int = 20
    /// The ticks between two messages of a person, and between two departures.
    private static let writingPause: Int = 10_000
    private static let leavingPause: Int = 250_000

    private let crowd: Crowd
    private var random: SeededRandom = SeededRandom(seed: 1)
    private var contacts: [[Address]] = []

    /// The number of people is a multiple of 100.
    init(ring: RingTable, people total: Int) throws {
        let crowd: Crowd = try Crowd(ring: ring, people: total)
        self.crowd = crowd
        for size in [10, 100] { try crowd.createGroups(of: size) }
        for (index, person) in crowd.people.enumerated() {
            let others: [Int] = (0..<CountedDay.contacts).map { _ in (index + 1 + random.below(total - 1)) % total }
            contacts.append(others.map { crowd.people[$0].account.address })
            person.watched = Array(contacts[index].prefix(5))
            crowd.plan(inTicks: random.below(5000)) { crowd.connect(person) }
            // A first message to somebody costs more.
            for contact in contacts[index] {
                crowd.plan(inTicks: 6000 + random.below(10_000)) { crowd.write(person, to: contact, readers: 1) }
            }
        }
        crowd.pass(seconds: 16)
    }

    /// The warm-up outlasts the minute after which owners log which receipts of the first messages are known.
    func run() -> (work: [Work], messages: Int) {
        crowd.pass(seconds: 70, eachTick: live)
        return crowd.count { crowd.pass(seconds: 60, eachTick: live) }
    }

    private func live() {
        for index in draw(oneIn: CountedDay.writingPause) { talk(index) }
        for index in draw(oneIn: CountedDay.leavingPause) {
            crowd.disconnect(crowd.people[index])
            crowd.plan(inTicks: 2000 + random.below(6000)) { [crowd] in crowd.connect(crowd.people[index]) }
        }
    }

    /// Each person who is online has this chance.
    private func draw(oneIn pause: Int) -> [Int] {
        stride(from: 0, to: crowd.people.count, by: 100).compactMap { first in
            let drawn: Int = random.below(pause)
            return drawn < 100 && crowd.people[first + drawn].isOnline ? first + drawn : nil
        }
    }

    private func talk(_ index: Int) {
        let (person, drawn): (Person, Int) = (crowd.people[index], random.below(100))
        let size: Int = drawn < 80 ? 1 : drawn < 95 ? 10 : 100
        let chat: Address =
            size == 1 ? contacts[index][random.below(CountedDay.contacts)] : Crowd.group(of: size, with: index)
        guard random.below(10) < 3 else { return crowd.write(person, to: chat, readers: size) }
        person.type(to: chat)
        crowd.plan(inTicks: 500) { [crowd] in crowd.write(person, to: chat, readers: size) }
    }
}
