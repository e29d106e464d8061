import Foundation
import RoostConnection
import RoostFuzzing
import RoostTestSize
import Testing

/// Cleans a photo and a video that real programs have written. The README beside the samples has their commands.
@Suite struct BoxFileTests {
    private static func sample(_ name: String) throws -> [UInt8] {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        return Array(try Data(contentsOf: tests.appending(path: "web/app/samples/\(name)")))
    }

    private static func cleaned(_ bytes: [UInt8]) -> [UInt8]? { PhotoFormat(head: bytes)?.cleaned(bytes) }

    /// The ranges are where `exiftool -v2` and `ffprobe -show_packets` find the pictures and the sound.
    @Test(arguments: [("place.heic", 3476..<3909), ("place.mov", 2223..<4296)])
    func `pictures and sound keep their place, and the camera goes`(name: String, media: Range<Int>) throws {
        let original = try Self.sample(name)
        let cleaned = try #require(Self.cleaned(original))
        #expect(original.contains("Secret".utf8) && !cleaned.contains("Secret".utf8))
        #expect(cleaned[media] == original[media])
        #expect(cleaned.count == original.count && Self.cleaned(cleaned) == cleaned)
    }

    @Test func `a video loses its place, its date and the samples of its time code`() throws {
        let original = try Self.sample("place.mov")
        let cleaned = try #require(Self.cleaned(original))
        // The seconds since 1904, and the pictures since midnight.
        for trace in [Array("52.5163".utf8), [0xDA, 0x33, 0x0E, 0x25], [0, 0x06, 0xE9, 0x67]] {
            #expect(original.contains(trace) && !cleaned.contains(trace))
        }
    }

    @Test(arguments: [("place.mov", "tmcd", "sbtl"), ("place.mov", "udta", "mvex"), ("place.heic", "Exif", "jpeg")])
    func `a file is refused if it may need an unknown part`(name: String, old: String, new: String) throws {
        #expect(Self.cleaned(try Self.sample(name).replacing(old.utf8, with: new.utf8)) == nil)
    }

    @Test func `a video is refused if each frame can be a whole photo`() {
        func box(_ type: String, _ parts: [UInt8]...) -> [UInt8] {
            let content: [UInt8] = Array(type.utf8) + Array(parts.joined())
            return [0, 0, UInt8((content.count + 4) / 256), UInt8((content.count + 4) % 256)] + content
        }
        func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }
        func isCleaned(_ coding: String, objectType: UInt8 = 0) -> Bool {
            let entry: [UInt8] = box(coding, zeros(78), box("esds", zeros(4), [3, 0x80, 6, 0, 1, 0, 4, 1, objectType]))
            let table: [UInt8] = box(
                "stbl", box("stsd", zeros(8), entry), box("stsc", zeros(8)), box("stsz", zeros(12)),
                box("stco", zeros(8)))
            let media: [UInt8] = box("mdia", box("hdlr", zeros(8), Array("vide".utf8)), box("minf", table))
            return Self.cleaned(box("ftyp", Array("isom".utf8)) + box("moov", box("trak", media))) != nil
        }
        #expect(isCleaned("avc1") && isCleaned("mp4v", objectType: 0x20))
        #expect(!isCleaned("png ") && !isCleaned("mp4v", objectType: 0x6C))
    }

    @Test func `a fuzzed file keeps its length, and a second cleaning finds nothing`() throws {
        let seeds = try ["place.heic", "place.mov"].map(Self.sample)
        for number in TestSize.sample(0..<14_000) {
            let input = Mutator.variant(number, of: seeds)
            guard let cleaned = Self.cleaned(input) else { continue }
            try #require(cleaned.count == input.count && Self.cleaned(cleaned) == cleaned, "variant \(number)")
        }
    }
}
