import RoostFiles
import Testing

/// Tests where the chunks of a file lie.
@Suite struct FileLayoutTests {
    /// Calculated by an independent implementation.
    @Test(arguments: [
        (0, 0), (1, 1), (2, 2), (3, 3), (9, 10), (100, 104), (999, 1024), (1000, 1024), (65_536, 65_536),
        (65_537, 67_584), (70_000, 71_680), (1_048_577, 1_081_344), (2_500_000, 2_555_904), (104_857_600, 104_857_600),
    ])
    func `a length is padded`(size: Int, padded: Int) {
        #expect(FileLayout(size: size)?.paddedSize == padded)
    }

    @Test func `padding adds at most 12 percent`() throws {
        for size in Array(0..<5_000) + [FileLayout.sizeMax - 1, FileLayout.sizeMax] {
            let padded = try #require(FileLayout(size: size)).paddedSize
            #expect(padded >= size && (padded - size) * 100 <= size * 12, "\(size)")
        }
    }

    @Test(arguments: [Int.min, -1, FileLayout.sizeMax + 1, .max])
    func `an impossible length has no layout`(size: Int) {
        #expect(FileLayout(size: size) == nil)
    }

    @Test(arguments: [0, 1, 65_536, 65_537, 1_000_000])
    func `the chunks fill the file and its encrypted bytes without a gap`(size: Int) throws {
        let layout = try #require(FileLayout(size: size))
        var plain = 0
        var stored = 0
        for index in 0..<layout.chunkCount {
            #expect(layout.plain(ofChunk: index).lowerBound == min(plain, size))
            #expect(layout.stored(ofChunk: index).lowerBound == stored)
            plain = layout.plain(ofChunk: index).upperBound
            stored = layout.stored(ofChunk: index).upperBound
        }
        #expect(plain == size && stored == layout.storedSize)
    }

    /// A player that jumps to the middle of a video loads only these chunks.
    @Test func `a range in the middle opens without the chunks before it`() throws {
        let file = try #require(SampleFile(size: 300_000))
        let wanted = 130_000..<200_000
        let chunks = 1..<4
        let sealed = file.chunks()
        let opened = try chunks.flatMap { try file.cipher.open(sealed[$0], chunk: $0) }
        let start = file.layout.plain(ofChunk: chunks.lowerBound).lowerBound
        #expect(Array(opened[(wanted.lowerBound - start)..<(wanted.upperBound - start)]) == Array(file.bytes[wanted]))
    }

    @Test func `a range of encrypted bytes belongs to the chunks that hold it`() throws {
        let layout = try #require(FileLayout(size: 300_000))
        #expect(layout.chunks(ofStored: 0..<1) == 0..<1)
        #expect(layout.chunks(ofStored: 65_551..<65_553) == 0..<2)
        #expect(layout.chunks(ofStored: 65_552..<65_553) == 1..<2)
        #expect(layout.chunks(ofStored: 5..<5).isEmpty)
        #expect(layout.chunks(ofStored: 0..<Int.max) == 0..<layout.chunkCount)
    }
}
