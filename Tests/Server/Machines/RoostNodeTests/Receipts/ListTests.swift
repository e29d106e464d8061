import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// Acks, receipts and deletion checks of many people travel together.
@Suite struct ListTests {
    private var cluster: ShardCluster
    private let names = (0..<12).map { "reader\($0)" }
    private let fromAlice = StreamKey(device: 9, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 2)
        for name in names + ["alice"] { try cluster.register(name) }
        cluster.begin()
    }

    /// All readers ack a message of alice at one gateway. Only the first ack leaves at once.
    private mutating func acknowledgeAll(before: (inout ShardCluster) -> Void = { _ in }) throws -> ShardCluster.Client
    {
        let alice = try cluster.connect("alice", node: 0)
        let readers = try names.map { try cluster.connect($0, node: 1) }
        cluster.pass(.seconds(1))
        for name in names { cluster.send(1, to: name, from: alice) }
        cluster.say(.ack(fromAlice, upTo: 1), readers[0])
        (cluster.messages, cluster.sizesOfParcels, cluster.logged, cluster.lazyAppends) = ([], [], [:], 0)
        before(&cluster)
        for reader in readers.dropFirst() { cluster.say(.ack(fromAlice, upTo: 1), reader) }
        cluster.pass(.milliseconds(40))
        return alice
    }

    @Test mutating func `each peer gets one list, and each of its shards logs it in one append`() throws {
        let alice = try acknowledgeAll()
        #expect(cluster.sizesOfParcels.filter { $0 > 1 } == [22, 22])
        #expect((0..<3).map { cluster.logged[$0]?.count } == [22, 22, 22])
        #expect(cluster.lazyAppends == 6)
        #expect(Set(cluster.receipts(alice).map(\.reader.text)) == Set(names))
    }

    @Test mutating func `a node of release 0.7 gets single messages`() throws {
        let old = cluster.ids[2]
        _ = try acknowledgeAll { $0.act(at: 1) { machine, _, _ in machine.nodeOffered([], by: old) } }
        #expect(cluster.sizesOfParcels.filter { $0 > 1 } == [22])
        #expect(cluster.logged[2]?.count == 22)
    }

    @Test mutating func `the marks of a list that the log refuses are logged later`() throws {
        _ = try acknowledgeAll { $0.setLogs(.refusing) }
        #expect(cluster.logged.isEmpty)
        cluster.setLogs(.working)
        cluster.pass(.seconds(2))
        for node in 0..<3 {
            let records = cluster.logged[node] ?? []
            #expect(records.count { if case .receipt = $0 { true } else { false } } == 11)
            #expect(
                records.count { if case .watermark(let mark) = $0 { mark.reader.device != nil } else { false } } == 11)
        }
    }

    @Test mutating func `deletion checks and their answers share lists`() throws {
        _ = try acknowledgeAll()
        (cluster.messages, cluster.sizesOfParcels) = ([], [])
        cluster.pass(.seconds(2))
        let questions = cluster.messages.count {
            if case .request(let request) = $0, case .accountCheck = request.kind { true } else { false }
        }
        #expect(questions == 36)
        #expect(cluster.sizesOfParcels.filter { $0 > 1 }.reduce(0, +) > questions * 3 / 2)
        for node in 0..<3 { #expect(cluster.machines[node].allSatisfy { $0.counts.pendingBytes == 0 }) }
    }
}
