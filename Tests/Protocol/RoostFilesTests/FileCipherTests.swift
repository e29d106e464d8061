import RoostCore
import RoostFiles
import Testing

/// Tests the encryption of files against vectors, and with bytes that somebody has changed.
@Suite struct FileCipherTests {
    @Test(arguments: try FileVector.all())
    func `a file is encrypted as the vectors say`(vector: FileVector) throws {
        let file = try #require(SampleFile(size: vector.size, key: bytes(vector.key)))
        #expect(file.layout.storedSize == vector.storedBytes)
        let stored = file.chunks().flatMap(\.self)
        #expect(stored.count == vector.storedBytes)
        #expect(SHA256.hash(stored) == bytes(vector.storedSha256))
        var hasher = FileHasher()
        hasher.update(stored)
        #expect(hasher.id().bytes == bytes(vector.id))
        #expect(try file.opened(stored) == file.bytes)
    }

    @Test func `an id does not depend on how the bytes arrive`() throws {
        let vector = FileVector.long
        let stored = try #require(SampleFile(size: vector.size, key: bytes(vector.key))).chunks().flatMap(\.self)
        for step in [1_000, 65_552, FileID.partBytes, FileID.partBytes + 1] {
            var hasher = FileHasher()
            for start in stride(from: 0, to: stored.count, by: step) {
                hasher.update(Array(stored[start..<min(start + step, stored.count)]))
            }
            #expect(hasher.id().bytes == bytes(vector.id), "pieces of \(step)")
            #expect(hasher.partDigests().count == 3 * SHA256.digestBytes)
        }
    }

    @Test(arguments: [0, 5, 70_000, 200_000])
    func `a file with a changed byte does not open`(size: Int) throws {
        let file = try #require(SampleFile(size: size))
        let stored = file.chunks().flatMap(\.self)
        for place in [0, stored.count / 2, stored.count - 1] {
            var changed = stored
            changed[place] ^= 1
            #expect(throws: FileDamage.wrongKeyOrBytes) { try file.opened(changed) }
        }
        #expect(try file.opened(stored) == file.bytes)
    }

    @Test func `swapped chunks do not open`() throws {
        let file = try #require(SampleFile(size: 4 * FileLayout.chunkBytes))
        var chunks = file.chunks()
        chunks.swapAt(1, 2)
        #expect(throws: FileDamage.wrongKeyOrBytes) { try file.opened(chunks.flatMap(\.self)) }
    }

    /// A server could drop the end of a file and lie about its length. The mark of the last chunk shows that.
    @Test func `a file that was cut at a chunk does not open as a shorter one`() throws {
        let long = try #require(SampleFile(size: 3 * FileLayout.chunkBytes))
        let short = try #require(SampleFile(size: 2 * FileLayout.chunkBytes))
        let cut = Array(long.chunks().flatMap(\.self)[..<short.layout.storedSize])
        #expect(throws: FileDamage.wrongKeyOrBytes) { try short.opened(cut) }
        #expect(throws: FileDamage.wrongLength) { try long.opened(cut) }
    }

    @Test func `another key does not open a file`() throws {
        let file = try #require(SampleFile(size: 10))
        let other = try #require(SampleFile(size: 10, key: [UInt8](repeating: 8, count: 32)))
        #expect(throws: FileDamage.wrongKeyOrBytes) { try other.opened(file.chunks().flatMap(\.self)) }
    }

    @Test func `a chunk of the wrong length or number is refused`() throws {
        let file = try #require(SampleFile(size: 10))
        let chunk = file.chunks()[0]
        #expect(throws: FileDamage.wrongLength) { try file.cipher.open(Array(chunk.dropLast()), chunk: 0) }
        #expect(throws: FileDamage.wrongLength) { try file.cipher.open([], chunk: 0) }
        #expect(throws: FileDamage.wrongLength) { try file.cipher.open(chunk, chunk: 1) }
        #expect(throws: FileDamage.wrongLength) { try file.cipher.open(chunk, chunk: -1) }
    }

    @Test func `a description never shows the key`() throws {
        let key = try #require(FileKey([UInt8](repeating: 77, count: 32)))
        for text in ["\(key)", String(reflecting: key), "\([key])", "\((name: 1, key))"] {
            #expect(!text.contains("77"), "\(text)")
        }
    }
}
