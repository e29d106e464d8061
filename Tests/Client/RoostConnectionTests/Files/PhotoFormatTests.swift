import RoostConnection
import RoostFuzzing
import RoostTestSize
import Testing

/// Tests what leaves a photo and what stays. The pixels are made up: cleaning does not decode them.
@Suite struct PhotoFormatTests {
    private static let secret = Array("GPS 52.5163 13.3777 Camera".utf8)
    /// Little-endian, with a maker and the orientation 6.
    private static let exif: [UInt8] =
        join(
            [0x49, 0x49, 42, 0, 8, 0, 0, 0, 2, 0], [0x0F, 0x01, 2, 0, 26, 0, 0, 0, 38, 0, 0, 0],
            [0x12, 0x01, 3, 0, 1, 0, 0, 0, 6, 0, 0, 0], [0, 0, 0, 0], secret)
    private static let turned: [UInt8] =
        join([0x4D, 0x4D, 0, 42, 0, 0, 0, 8, 0, 1], [0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, 6, 0, 0], [0, 0, 0, 0])

    private static func join(_ parts: [UInt8]...) -> [UInt8] { parts.flatMap { $0 } }
    private static func text(_ text: String) -> [UInt8] { Array(text.utf8) }

    private static func jpeg(_ record: [UInt8], hasMetadata: Bool) -> [UInt8] {
        func segment(_ marker: UInt8, _ content: [UInt8]) -> [UInt8] {
            join([0xFF, marker, 0, UInt8(content.count + 2)], content)
        }
        let comments = hasMetadata ? join(segment(0xFE, secret), segment(0xE1, secret), segment(0xED, secret)) : []
        let scan = join(segment(0xDA, [1, 2, 3]), [7, 0xFF, 0, 8, 0xFF, 0xD3, 9])
        return join(
            [0xFF, 0xD8],
            segment(0xE0, join(text("JFIF\0"), [1, 1, 0, 0, 1, 0, 1], hasMetadata ? [1, 1, 5, 5, 5] : [0, 0])),
            segment(0xE1, join(text("Exif\0\0"), record)), comments, segment(0xE2, text("ICC_PROFILE\0colours")),
            segment(0xDB, [4, 5]), scan, comments, scan, [0xFF, 0xD9], hasMetadata ? secret : [])
    }

    private static func png(_ record: [UInt8], hasMetadata: Bool) -> [UInt8] {
        func chunk(_ type: String, _ content: [UInt8], sum: [UInt8] = [1, 2, 3, 4]) -> [UInt8] {
            join([0, 0, 0, UInt8(content.count)], text(type), content, sum)
        }
        let comments = hasMetadata ? join(chunk("iTXt", secret), chunk("tIME", secret), chunk("caBX", secret)) : []
        return join(
            [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A], chunk("IHDR", [1]), chunk("tRNS", [2]),
            chunk("eXIf", record, sum: [0xD6, 0x67, 0x4B, 0x69]), comments, chunk("IDAT", [3]), comments,
            chunk("IEND", []),
            hasMetadata ? secret : [])
    }

    private static func webP(_ record: [UInt8], hasMetadata: Bool) -> [UInt8] {
        func chunk(_ type: String, _ content: [UInt8]) -> [UInt8] {
            join(text(type), [UInt8(content.count), 0, 0, 0], content, content.count % 2 == 1 ? [0] : [])
        }
        let head = chunk("VP8X", [hasMetadata ? 0x1C : 0x18, 0, 0, 0, 1, 0, 0, 1, 0, 0])
        let comments = hasMetadata ? chunk("XMP ", secret) : []
        return chunk(
            "RIFF",
            join(text("WEBP"), head, chunk("ALPH", [1]), chunk("VP8 ", [2, 3]), chunk("EXIF", record), comments))
    }

    private static func photo(_ format: PhotoFormat, _ record: [UInt8], hasMetadata: Bool) -> [UInt8] {
        switch format {
        case .jpeg: jpeg(record, hasMetadata: hasMetadata)
        case .png: png(record, hasMetadata: hasMetadata)
        default: webP(record, hasMetadata: hasMetadata)
        }
    }

    @Test(arguments: [PhotoFormat.jpeg, .png, .webP])
    func `a photo keeps its pixels, its colours and its orientation, and nothing else`(format: PhotoFormat) {
        let original = Self.photo(format, Self.exif, hasMetadata: true)
        let expected = Self.photo(format, Self.turned, hasMetadata: false)
        #expect(PhotoFormat(head: Array(original.prefix(PhotoFormat.headBytes))) == format)
        #expect(format.cleaned(original) == expected)
        #expect(format.cleaned(expected) == expected)
    }

    @Test(arguments: [PhotoFormat.jpeg, .png, .webP])
    func `a photo that is cut off or damaged is refused or cleaned`(format: PhotoFormat) {
        let original = Self.photo(format, Self.exif, hasMetadata: true)
        for index in original.indices {
            #expect(format.cleaned(Array(original[..<index]))?.firstRange(of: Self.secret.prefix(3)) == nil)
            for byte in [0, 0xFF] as [UInt8] {
                var damaged = original
                damaged[index] = byte
                #expect((format.cleaned(damaged)?.count ?? 0) <= original.count)
            }
        }
    }

    @Test(arguments: [PhotoFormat.jpeg, .png, .webP])
    func `a fuzzed photo hardly grows, and a second cleaning finds nothing`(format: PhotoFormat) throws {
        let seeds = [Self.exif, Self.turned].map { Self.photo(format, $0, hasMetadata: true) }
        for number in TestSize.sample(0..<14_000) {
            let input = Mutator.variant(number, of: seeds)
            guard let cleaned = PhotoFormat(head: input)?.cleaned(input) else { continue }
            try #require(cleaned.count <= input.count + Self.turned.count, "variant \(number)")
            try #require(format.cleaned(cleaned) == cleaned, "variant \(number)")
        }
    }

    private static func gif(hasMetadata: Bool) -> [UInt8] {
        func addition(_ kind: UInt8, _ pieces: [UInt8]...) -> [UInt8] {
            join([0x21, kind], pieces.flatMap { [UInt8($0.count)] + $0 }, [0])
        }
        let comments = hasMetadata ? join(addition(0xFE, secret), addition(0xFF, text("XMP DataXMP"), secret)) : []
        return join(
            text("GIF89a"), [1, 0, 1, 0, 0x80, 0, 0], [1, 2, 3, 4, 5, 6],
            addition(0xFF, text("NETSCAPE2.0"), [1, 0, 0]),
            comments, addition(0xF9, [0, 9, 0, 0]), [0x2C, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2, 2, 0x44, 1, 0], comments,
            [0x3B], hasMetadata ? secret : [])
    }

    /// A recorder leaves the lengths of the segment and of its clusters open.
    private static func webM(trackType: UInt8 = 1) -> [UInt8] {
        func element(_ id: [UInt8], _ content: [UInt8]) -> [UInt8] { join(id, [0x80 | UInt8(content.count)], content) }
        let track = join(element([0x83], [trackType]), element([0x53, 0x6E], secret), element([0x86], text("V_VP8")))
        return join(
            element([0x1A, 0x45, 0xDF, 0xA3], text("webm")), [0x18, 0x53, 0x80, 0x67, 0xFF],
            element([0x15, 0x49, 0xA9, 0x66], element([0x7B, 0xA9], secret)),
            element([0x16, 0x54, 0xAE, 0x6B], element([0xAE], track)), [0x1F, 0x43, 0xB6, 0x75, 0xFF],
            element([0xA3], text("pictures")), element([0x12, 0x54, 0xC3, 0x67], secret))
    }

    @Test func `a GIF keeps its pictures, their times and its rounds`() {
        let original = Self.gif(hasMetadata: true)
        #expect(PhotoFormat(head: original)?.cleaned(original) == Self.gif(hasMetadata: false))
    }

    @Test func `a WebM video loses its title and its tags, and is refused with subtitles`() throws {
        let original = Self.webM()
        let cleaned = try #require(PhotoFormat(head: original)?.cleaned(original))
        #expect(!cleaned.contains(Self.secret) && cleaned.count == original.count)
        for kept in ["V_VP8", "pictures"] { #expect(cleaned.ranges(of: kept.utf8) == original.ranges(of: kept.utf8)) }
        #expect(PhotoFormat.matroska.cleaned(Self.webM(trackType: 17)) == nil)
    }

    @Test func `a fuzzed GIF, WebM or WAV file hardly grows, and a second cleaning finds nothing`() throws {
        let wave = Self.text("RIFF\0\0\0\0WAVEfmt \u{2}\0\0\0abLIST\u{1}\0\0\0x\0data\u{4}\0\0\0ding")
        for number in TestSize.sample(0..<14_000) {
            let input = Mutator.variant(number, of: [Self.gif(hasMetadata: true), Self.webM(), wave])
            guard let format = PhotoFormat(head: input), let cleaned = format.cleaned(input) else { continue }
            try #require(cleaned.count <= input.count + 1 && format.cleaned(cleaned) == cleaned, "variant \(number)")
        }
    }

    @Test func `a film of JPEGs is refused, but a photo loses its second picture`() {
        let frame: [UInt8] = [0xFF, 0xD8, 0xFF, 0xDA, 0, 2, 7, 0xFF, 0xD9]
        #expect(PhotoFormat.jpeg.cleaned(Self.join(frame, frame)) == nil)
        #expect(PhotoFormat.jpeg.cleaned(Self.join(frame, [0, 0, 0xFF], frame)) == nil)
        let photo: [UInt8] = Self.join([0xFF, 0xD8, 0xFF, 0xE1, 0, 6], Self.text("http"), Array(frame[2...]), frame)
        #expect(PhotoFormat.jpeg.cleaned(photo) == frame)
        #expect(PhotoFormat.jpeg.cleaned((0..<10).flatMap { _ in photo }) == nil)
    }

    @Test func `a JPEG without its end is refused if a record follows`() {
        let cut: [UInt8] = [0xFF, 0xD8, 0xFF, 0xDA, 0, 2, 7]
        #expect(PhotoFormat.jpeg.cleaned(cut) == cut)
        #expect(PhotoFormat.jpeg.cleaned(Self.join(cut, Self.text("<x:xmpmeta>"))) == nil)
        #expect(PhotoFormat.jpeg.cleaned(Self.join(cut, [0xFF, 0xD8, 0, 28], Self.secret, [0xFF, 0xD9])) == nil)
    }

    @Test func `a WebP file without a picture is refused`() {
        let head: [UInt8] = Self.text("RIFF\u{16}\0\0\0WEBPVP8X\n\0\0\0")
        #expect(PhotoFormat.webP.cleaned(head + [UInt8](repeating: 0, count: 10)) == nil)
    }

    @Test func `a WAV file is refused unless the length of its sound is right`() {
        func cleaned(length: UInt8) -> [UInt8]? {
            let rest: [UInt8] = Self.join(Self.text("dingdongguan\u{1A}\0\0\0"), Self.secret)
            return PhotoFormat.wave.cleaned(Self.join(Self.text("RIFF\0\0\0\0WAVEdata"), [length, 0, 0, 0], rest))
        }
        #expect(cleaned(length: 8) == Self.text("RIFF\u{14}\0\0\0WAVEdata\u{8}\0\0\0dingdong"))
        for length in [0, 4, 200] as [UInt8] { #expect(cleaned(length: length) == nil) }
    }

    @Test func `other sounds are known, so that the sender can be warned`() {
        let heads: [String] = [
            "ID3\u{4}\0", "\0\0ID3\u{3}\0", "OggS\0", "fLaC", "FORM1234AIFF", "caff\0", "RF641234WAVE", "wvpk123\0",
            "\u{6}\u{E}+4",
        ]
        for head in heads { #expect(PhotoFormat(head: Self.text(head)) == .other) }
        let others: [[UInt8]] = [[0xFF, 0xFB], [0xFF, 0xF1], [0x30, 0x26, 0xB2, 0x75], [0, 0, 1, 0xBA]]
        for head in others { #expect(PhotoFormat(head: head) == .other) }
        for head in ["ID3 tags", "caffeine", "FORM"] { #expect(PhotoFormat(head: Self.text(head)) == nil) }
        #expect(PhotoFormat(head: [0xFF, 0xFE, 0x61, 0]) == nil)
    }

    @Test func `a transport stream is known by its packets, and a text of its letter is not`() {
        let packets: [UInt8] = ([0x40, 0x40, 0x50] as [UInt8]).flatMap {
            [0x47, $0] + [UInt8](repeating: 0, count: 186)
        }
        #expect(PhotoFormat(head: packets) == .other)
        #expect(PhotoFormat(head: [UInt8](repeating: 0x47, count: 400)) == nil)
    }

    @Test func `the flags of an empty WebP header are not written into the next chunk`() {
        #expect(PhotoFormat.webP.cleaned(Self.text("RIFF\u{14}\0\0\0WEBPVP8X\0\0\0\0VP8 \0\0\0\0")) == nil)
    }

    @Test func `other photos and videos are known, so that the sender can be warned`() {
        for head in ["\0\0\0\u{18}ftypcrx ", "\0\0\0\u{8}wide", "II*\0", "MM\0*", "RIFF\0\0\0\0AVI ", "FLV\u{1}"] {
            #expect(PhotoFormat(head: Self.text(head)) == .other)
        }
        for head in ["", "%PDF-1.7", "The wide sea", "Get free eggs", String(repeating: "Good ", count: 100)] {
            #expect(PhotoFormat(head: Self.text(head)) == nil)
        }
    }
}
