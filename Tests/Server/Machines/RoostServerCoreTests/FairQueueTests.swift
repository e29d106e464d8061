import RoostCore
import RoostServerCore
import Testing

/// A queue that one client cannot block for the others.
@Suite struct FairQueueTests {
    @Test func `a new client's first request comes before the second of all others`() {
        var queue = FairQueue<String, Int>(countMax: 64)
        for number in 0..<60 { #expect(queue.add(number, of: "flood") == nil) }
        #expect(queue.next() == 0)
        #expect(queue.add(100, of: "ada") == nil)
        #expect(queue.add(101, of: "ada") == nil)
        #expect(queue.add(200, of: "bob") == nil)
        #expect((0..<6).map { _ in queue.next() } == [100, 200, 1, 101, 2, 3])
    }

    /// Each of them has only one request in the queue, so taking turns would not help.
    @Test func `who comes once does not wait behind many who come again and again`() {
        var queue = FairQueue<String, String>(countMax: 64)
        for round in 0..<5 {
            for number in 0..<10 { #expect(queue.add("again", of: "flood-\(number)") == nil) }
            for _ in 0..<(round == 4 ? 5 : 10) { #expect(queue.next() == "again") }
        }
        #expect(queue.add("once", of: "ada") == nil)
        #expect(queue.next() == "once")
    }

    @Test func `a full queue drops the last request of the client with the most`() {
        var queue = FairQueue<String, Int>(countMax: 4)
        for number in 0..<4 { #expect(queue.add(number, of: "flood") == nil) }
        #expect(queue.add(4, of: "flood") == 4)
        #expect(queue.add(100, of: "ada") == 3)
        #expect(queue.add(200, of: "bob") == 2)
        #expect(queue.count == 4)
        #expect((0..<5).map { _ in queue.next() } == [0, 100, 200, 1, nil])
    }

    @Test(arguments: [true, false])
    func `a proven client gets every second turn, however often it was served`(staysProven: Bool) {
        var queue = FairQueue<Int, Int>(countMax: 8)
        _ = queue.add(0, of: 0)
        _ = queue.next()
        queue.setProven(0, true)
        queue.setProven(0, staysProven)
        for client in [1, 2, 3, 0, 0] { _ = queue.add(client, of: client) }
        #expect((0..<5).map { _ in queue.next() } == (staysProven ? [0, 1, 0, 2, 3] : [1, 2, 3, 0, 0]))
    }

    @Test(arguments: 0..<20 as Range<UInt64>)
    func `each client's requests keep their order, and only returned ones are missing`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var queue = FairQueue<Int, (client: Int, number: Int)>(countMax: 8)
        var waiting: [Int: [Int]] = [:]
        for number in 0..<2000 {
            if random.below(2) == 0 {
                let client = random.below(4)
                waiting[client, default: []].append(number)
                if let gone = queue.add((client, number), of: client) {
                    #expect(waiting[gone.client]?.popLast() == gone.number)
                }
            } else if let next = queue.next() {
                #expect(waiting[next.client]?.removeFirst() == next.number)
            }
            #expect(queue.count == waiting.values.reduce(0) { $0 + $1.count })
        }
    }
}
