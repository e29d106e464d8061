import RoostCore
import RoostFiles
import RoostMedia
import Testing

@Suite struct FileIndexTests {
    private static let start: WallTime = 1_000_000
    private static let end: WallTime = start + .days(30)

    private func id(_ number: Int) -> FileID { FileID(ofParts: record(number).digests) }

    private func record(_ number: Int, until: WallTime = end) -> StoredFile {
        StoredFile(
            length: 10, digests: SHA256.hash(Array("\(number)".utf8)),
            holds: [.init(account: user("alice"), since: Self.start, until: until)])
    }

    private func entry(_ record: StoredFile, hasBytes: Bool = true, filesMove: Bool = false) -> IndexedFile {
        IndexedFile(
            FileID(ofParts: record.digests), record, hasBytes: hasBytes, filesMove: filesMove, limits: MediaLimits(),
            now: Self.start)
    }

    private func index(_ numbers: some Sequence<Int>) -> FileIndex {
        var index = FileIndex()
        for number in numbers { index[id(number)] = entry(record(number)) }
        return index
    }

    private func compare(
        _ own: FileIndex, with other: FileIndex, _ count: SlotCount, slots: [Slot]? = nil
    ) -> (offers: Set<FileID>, digests: Int) {
        var comparison = FileComparison(slots ?? Array(count.slots), among: count)
        var (offers, sent) = (Set<FileID>(), 0)
        while let digests = comparison.next(in: own) {
            #expect(digests.count <= FileDigest.countMax)
            sent += digests.count
            offers.formUnion(comparison.answered(digests.map(other.matches)))
        }
        return (offers, sent)
    }

    @Test func `pages list each file once, also if the last one of a page goes away`() {
        var own = index(0..<1500)
        func files(after last: FileID?) -> [FileID] {
            own.page(of: FileIndex.places, after: last).compactMap { digest -> FileID? in
                if case .file(let file, _) = digest { file } else { nil }
            }
        }
        let first: [FileID] = files(after: nil)
        let rest: [FileID] = files(after: first.last)
        #expect(first.count == FileDigest.countMax)
        #expect(first + rest == own.files(in: FileIndex.places).map(\.file))
        for file in first.suffix(1) { own[file] = nil }
        #expect(files(after: first.last) == rest)
    }

    @Test(arguments: [1000, 10_000])
    func `a comparison costs a digest for each slot, and a few for each difference`(files: Int) {
        let own = index(0..<files)
        var other = index((0..<files).reversed())
        #expect(compare(own, with: other, .least).digests == SlotCount.least.value)
        other[id(1)] = nil
        other[id(2)] = entry(record(2, until: Self.end + .days(1)))
        other[id(3)] = entry(record(3), hasBytes: false)
        other[id(-1)] = entry(record(-1))
        #expect(other.storedFiles == files - 1 && other.storedBytes == 10 * (files - 1))
        for count in [SlotCount.least, .standard, .most] {
            let result = compare(own, with: other, count)
            #expect(result.offers == [id(1), id(2), id(3)])
            #expect(result.digests <= count.value + 4 * 48)
        }
        #expect(compare(other, with: own, .least).offers == [id(2), id(-1)])
    }

    @Test func `a new owner is offered all files of its slots, and no other`() {
        let slots = [Slot(0), Slot(3), Slot(7)]
        let expected = (0..<4000).map(id).filter { slots.contains(SlotCount.least.slot(of: $0.description)) }
        #expect(compare(index(0..<4000), with: FileIndex(), .least, slots: slots).offers == Set(expected))
    }

    @Test func `owners that have exchanged their records have the same digest`() {
        var (first, second) = (record(1), record(1, until: Self.end + .days(1)))
        let sent = first
        first.merge(second)
        second.merge(sent)
        #expect(entry(first).digest == entry(second).digest)
        #expect(entry(first).digest == entry(first, hasBytes: false, filesMove: true).digest)
    }

    @Test func `a file is due only when it expires, moves, or needs a longer hold`() {
        var record = record(1)
        #expect(entry(record).dueAt == Self.end)
        #expect(entry(record, filesMove: true).dueAt == 0)
        #expect(entry(record, hasBytes: false, filesMove: true).dueAt == Self.end)
        var deleted = record
        _ = deleted.delete(by: user("alice"), at: Self.start)
        #expect(entry(deleted).dueAt == 0)
        #expect(entry(deleted, hasBytes: false).dueAt == Self.end)
        record.keep(asAvatarOf: Address(user("bob")), until: Self.end, at: Self.start)
        #expect(entry(record).dueAt == Self.end - .days(15))
        #expect(entry(record).holders == [user("alice"), user("bob")])
    }
}
