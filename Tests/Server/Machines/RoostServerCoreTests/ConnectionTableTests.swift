import RoostCore
import RoostServerCore
import Testing

@Suite struct ConnectionTableTests {
    private let here = IPAddress("203.0.113.9")
    private let there = IPAddress("198.51.100.1")

    private func table(all: Int = 10, perAddress: Int = 4, reserved: Int = 3) -> ConnectionTable {
        ConnectionTable(ConnectionBounds(all: all, perAddress: perAddress, reserved: reserved))
    }

    @Test func `an address with too many connections loses its own idlest one`() {
        var table = table()
        #expect(table.opened(100, from: there).isEmpty)
        for id in 1...4 as ClosedRange<UInt64> { #expect(table.opened(id, from: here).isEmpty) }
        table.used(1)
        #expect(table.opened(5, from: here) == [2])
        #expect(table.opened(6, from: here) == [3])
        #expect(table.count == 5)
    }

    @Test
    func `a full node closes a connection of the address with the most`() {
        var table = table(perAddress: 100)
        for id in 1...10 as ClosedRange<UInt64> { #expect(table.opened(id, from: id < 7 ? here : there).isEmpty) }
        table.loggedIn(1)
        #expect(table.opened(11, from: there) == [2])
        #expect(table.count == 10)
    }

    @Test func `addresses that fill the node displace themselves, not those with one connection`() {
        var table = table(all: 10, perAddress: 5, reserved: 3)
        _ = table.opened(1, from: IPAddress("192.0.2.1"))
        for id in 2...500 as ClosedRange<UInt64> {
            let closing = table.opened(id, from: id % 2 == 0 ? here : there)
            let isHonestOneClosed = closing.contains(1)
            #expect(!isHonestOneClosed)
        }
        #expect(table.mayStay(1))
        #expect(table.count == 10)
    }

    @Test func `a logged-in client is never closed for another one`() {
        var table = table(all: 3, perAddress: 2, reserved: 0)
        for id in 1...3 as ClosedRange<UInt64> {
            _ = table.opened(id, from: nil)
            #expect(table.mayStay(id))
            table.loggedIn(id)
        }
        #expect(table.opened(4, from: here).isEmpty)
        #expect(!table.mayStay(4))
        #expect(table.opened(5, from: there) == [4])
    }

    @Test func `some connections stay free of logged-in clients`() {
        var table = table(all: 5, perAddress: 100, reserved: 2)
        for id in 1...3 as ClosedRange<UInt64> {
            _ = table.opened(id, from: here)
            #expect(table.mayStay(id))
            table.loggedIn(id)
        }
        _ = table.opened(4, from: here)
        #expect(!table.mayStay(4))
        table.closed(1)
        #expect(table.mayStay(4))
    }

    @Test func `logins per address are limited, except for proxies`() {
        var table = table(all: 100, perAddress: 2, reserved: 2)
        for id in 1...2 as ClosedRange<UInt64> {
            _ = table.opened(id, from: here)
            table.loggedIn(id)
        }
        _ = table.opened(3, from: here)
        #expect(!table.mayStay(3))
        for id in 4...9 as ClosedRange<UInt64> { #expect(table.opened(id, from: nil).isEmpty) }
        #expect(table.moved(4, to: here) == [3])
        #expect(!table.mayStay(4))
        #expect(table.moved(4, to: there).isEmpty)
        #expect(table.mayStay(4))
    }

    @Test func `the counts stay correct after any sequence, and closed connections are forgotten`() {
        var random = SeededRandom(seed: 7)
        var table = table(all: 20, perAddress: 6, reserved: 4)
        var open: Set<UInt64> = []
        for id in 1...5000 as ClosedRange<UInt64> {
            let address = random.below(5) == 0 ? nil : IPAddress(ipv4: UInt32(random.below(8)))
            let closing = table.opened(id, from: address)
            open.insert(id)
            #expect(open.isSuperset(of: closing))
            open.subtract(closing)
            guard let some = open.randomElement(using: &random) else { continue }
            switch random.below(4) {
            case 0: if table.mayStay(some) { table.loggedIn(some) }
            case 1: table.used(some)
            case 2:
                table.closed(some)
                open.remove(some)
            default: open.subtract(table.moved(some, to: here))
            }
            #expect(table.count == open.count && table.count <= 21)
        }
        for id in open { table.closed(id) }
        #expect(table.count == 0)
        for id in 6001...6006 as ClosedRange<UInt64> { #expect(table.opened(id, from: here).isEmpty) }
    }
}
