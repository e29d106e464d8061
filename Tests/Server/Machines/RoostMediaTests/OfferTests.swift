import RoostCore
import RoostFiles
import RoostMedia
import Testing

@Suite struct OfferTests {
    private let nodes: [NodeID] = (1...9).map { NodeID(high: 0, low: $0) }

    @Test func `open slots are repeated ever more rarely, and all are compared each hour and after a return`() {
        var schedule = ComparisonSchedule()
        schedule.adopt([nodes[0]])
        var (full, repeated) = ([UInt64](), [UInt64]())
        for second in UInt64(0)..<4000 {
            let now = Instant.zero + .seconds(second)
            if second == 100 { schedule.reopen(Slot(5), with: nodes[0]) }
            if second == 3700 { schedule.reopenAll(with: nodes[0]) }
            guard let due = schedule.start(now: now) else { continue }
            if due.slots == nil { full.append(second) }
            if due.slots == [Slot(5)] { repeated.append(second) }
            schedule.ended(with: due.node, open: second < 10 ? [Slot(5)] : [], now: now)
        }
        #expect(full == [0, 3600, 3700])
        #expect(repeated == [2, 6, 14, 100])
    }

    @Test func `a new ring during a comparison causes another one, after those that have waited longer`() {
        var schedule = ComparisonSchedule()
        let now = Instant.zero + .seconds(1)
        func startAll() -> [NodeID] { nodes.compactMap { _ in schedule.start(now: now)?.node } }
        schedule.adopt(nodes)
        let first = startAll()
        #expect(first == Array(nodes.prefix(ComparisonSchedule.runningMax)))
        schedule.adopt(nodes)
        for node in nodes[1...2] { schedule.ended(with: node, open: [], now: now) }
        let second = startAll()
        #expect(second == [nodes[8], nodes[1]])
    }

    @Test func `a missing file waits once, each source is tried once, and a full table says so`() {
        var missing = MissingFiles()
        let record = StoredFile(length: 1, digests: [], holds: [])
        let files = (0...MissingFiles.countMax).map { file(Array("\($0)".utf8)) }
        let outcomes = files.map { missing.add($0, record, from: nodes[0]) }
        #expect(Set(outcomes.dropLast()) == [.new] && outcomes.last == .full)
        let again = nodes[...1].map { missing.add(files[0], record, from: $0) }
        #expect(again == [.known, .known])
        let sources = nodes.compactMap { _ in missing.nextSource(of: files[0])?.source }
        #expect(sources == [nodes[0], nodes[1]])
        missing.remove(files[0])
        let repeated = missing.add(files[MissingFiles.countMax], record, from: nodes[0])
        #expect(repeated == .new)
    }
}
