/// An MP4, M4A, MOV, HEIC or AVIF file.
///
/// Its parts point at each other, so each keeps its place. Cleaning begins with zeros, and copies what is needed.
struct BoxFile {
    /// Bounds the work for a damaged file. A video has a few parts for each second.
    static let partsMax: Int = 1 << 20
    /// Raw pictures have boxes too, and need those that are unknown here.
    private static let brands: [String] = [
        "qt  ", "iso", "mp4", "avc1", "M4V", "M4A", "3g", "XAVC", "MSNV", "hei", "hev", "mif", "msf1", "avi",
    ]
    /// Fragments, encryption and a compressed index.
    private static let refused: Set<String> = ["moof", "mvex", "pssh", "cmov"]
    /// The boxes that stay whole, by their parent.
    private static let kept: [String: Set<String>] = [
        "": ["ftyp"], "moov": ["iods"], "trak": ["edts", "tapt", "trgr"], "mdia": ["elng"],
        "meta": ["dinf", "pitm", "iloc", "iinf", "iref", "grpl"], "iprp": ["ipma"],
    ]
    /// What goes from a picture's properties and from a track's tables. A decoder may need any other box there.
    private static let remarks: Set<String> = ["crtt", "mdft", "udes", "altt", "udta", "meta", "uuid", "free", "skip"]

    private let file: [UInt8]
    private var output: [UInt8]
    /// The contents of the boxes for pictures and sound, and what is needed of them.
    private var stores: [Range<Int>] = []
    private var needed: [Range<Int>] = []
    private var hasMedia: Bool = false

    static func hasKnownBrand(_ head: [UInt8]) -> Bool { brands.contains { head.has("ftyp" + $0, at: 4) } }

    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        var cleaning: BoxFile = BoxFile(file: bytes, output: [UInt8](repeating: 0, count: bytes.count))
        do throws(Box.Refusal) {
            try cleaning.open(Box.root(of: bytes))
            try cleaning.copyNeeded()
        } catch {
            return nil
        }
        return cleaning.hasMedia ? cleaning.output : nil
    }

    private mutating func open(_ parent: Box, after skipped: Int = 0) throws(Box.Refusal) {
        copy(parent.content.prefix(skipped))
        for box in try parent.children(after: skipped) {
            guard !BoxFile.refused.contains(box.type) else { throw Box.Refusal() }
            copy(box.header)
            if try !keep(box, in: parent.type) { markAsFree(box.header.dropFirst(4).prefix(4)) }
        }
    }

    /// Returns whether anything of the box stays.
    private mutating func keep(_ box: Box, in parent: String) throws(Box.Refusal) -> Bool {
        switch (parent, box.type) {
        case ("", "mdat"), ("meta", "idat"): stores.append(box.content)
        case ("", "moov"), ("trak", "mdia"), ("trak", "tref"), ("mdia", "minf"), ("minf", "stbl"): try open(box)
        case ("meta", "iprp"), ("iprp", "ipco"): try open(box)
        // A name follows the type.
        case (_, "hdlr"): copy(box.content.prefix(12))
        case ("", "meta"): return try keepPicture(box)
        case ("moov", "trak"): return try keepTrack(box)
        case ("moov", "mvhd"), ("trak", "tkhd"), ("mdia", "mdhd"):
            // The times of the recording and of the last change follow the version.
            copy(box.content.prefix(4))
            copy(box.content.dropFirst(box.version == 1 ? 20 : 12))
        case ("tref", let type):
            // The track 0 is none.
            if type != "tmcd" { copy(box.content) }
        case ("ipco", let type), ("minf", let type), ("stbl", let type):
            guard !BoxFile.remarks.contains(type) else { return false }
            copy(box.content)
        case (_, let type) where BoxFile.kept[parent]?.contains(type) == true: copy(box.content)
        default: return false
        }
        return true
    }

    private mutating func keepPicture(_ meta: Box) throws(Box.Refusal) -> Bool {
        guard try meta.handler(after: 4) == "pict" else { return false }
        let items: PictureItems = try PictureItems(meta)
        try open(meta, after: 4)
        for type in items.recordTypes { markAsFree(type) }
        needed += items.extents
        if !items.extents.isEmpty { hasMedia = true }
        return true
    }

    private mutating func keepTrack(_ box: Box) throws(Box.Refusal) -> Bool {
        let track: MovieTrack = try MovieTrack(box)
        guard !track.isMetadata else { return false }
        try open(box)
        for name in track.names { output.replaceSubrange(name, with: repeatElement(0, count: name.count)) }
        needed += try track.chunks(atMost: BoxFile.partsMax - needed.count)
        hasMedia = true
        return true
    }

    /// Parts may overlap: the first picture of a sequence is also an item.
    private mutating func copyNeeded() throws(Box.Refusal) {
        var (rest, done): (ArraySlice<Range<Int>>, Int) = (stores[...], 0)
        for part in needed.sorted(by: { $0.lowerBound < $1.lowerBound }) where !part.isEmpty {
            rest = rest.drop { $0.upperBound <= part.lowerBound }
            guard rest.first.map({ part.clamped(to: $0) }) == part else { throw Box.Refusal() }
            copy(part.clamped(to: done..<file.count))
            done = max(done, part.upperBound)
        }
    }

    private mutating func copy(_ range: Range<Int>) { output.replaceSubrange(range, with: file[range]) }

    private mutating func markAsFree(_ type: Range<Int>) { output.replaceSubrange(type, with: "free".utf8) }
}
