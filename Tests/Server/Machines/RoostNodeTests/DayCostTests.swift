import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// What a message costs three nodes among many others. Each is the first of its stream.
@Suite("Cost of a day")
struct DayCostTests {
    private let names = (0..<1000).map { "user\($0)" }

    /// As in `./bench/run mixed`: of twenty messages, three go to ten people and one to a hundred.
    private func recipient(of author: Int, turn: Int) -> String {
        switch turn % 20 {
        case 0: group(of: author, size: 100).text
        case 5, 10, 15: group(of: author, size: 10).text
        default: names[author ^ 1]
        }
    }

    private func group(of member: Int, size: Int) -> Address {
        Address(group: GroupID(UInt64(1000 * size + member / size)))
    }

    @Test func `a thousand people store and read a hundred messages a second`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in names { try cluster.register(name) }
        for size in [10, 100] {
            for first in stride(from: 0, to: names.count, by: size) {
                try cluster.register(group: group(of: first, size: size), of: Array(names[first..<first + size]))
            }
        }
        cluster.begin()
        let people = try names.indices.map { try cluster.connect(names[$0], node: $0 % 3) }
        func readAll() -> Int {
            var count = 0
            for person in people where cluster.frames[person.token]?.isEmpty == false {
                for case .message(let got) in cluster.received(person) {
                    count += 1
                    cluster.say(
                        [.ack(got.key, upTo: got.number), .read(from: got.from.text, got.key, upTo: got.number)], person
                    )
                }
            }
            return count
        }
        for _ in 0..<6 {
            cluster.pass(.seconds(1))
            _ = readAll()
        }
        (cluster.messages, cluster.logged) = ([], [:])
        var deliveries = 0
        for turn in 0..<500 {
            let author = turn * 377 % names.count
            cluster.say(
                .send(
                    .init(
                        to: recipient(of: author, turn: turn), stream: StreamID(UInt64(turn + 1)), number: 1, body: [1])
                ), people[author])
            cluster.pass(.milliseconds(10))
            if turn % 10 == 9 { deliveries += readAll() }
        }
        cluster.pass(.seconds(8))
        #expect(deliveries == 400 + 75 * 10 + 25 * 100)
        #expect(cluster.machines.joined().allSatisfy { $0.counts.fullyAckedMessages + $0.counts.pendingMessages == 0 })
        #expect(cluster.messages.count / 500 <= 90)
        #expect(cluster.logged.values.joined().count / 500 <= 94)
    }
}
