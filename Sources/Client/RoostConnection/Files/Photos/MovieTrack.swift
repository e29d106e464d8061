/// A track of a video.
struct MovieTrack {
    private static let pictures: Set<String> = ["vide", "pict", "auxv"]
    /// Positions, sensors, faces and time codes.
    private static let records: Set<String> = ["meta", "camm", "data", "tmcd", "hint"]
    /// H.263 to H.266, Dolby Vision, AV1, VP8, VP9 and ProRes. In other codings, such as JPEG and PNG, each frame can
    /// be a whole file with a camera's record.
    private static let pictureCodings: Set<String> = [
        "s263", "h263", "avc1", "avc3", "hvc1", "hev1", "vvc1", "vvi1", "dvh1", "dvhe", "dva1", "dvav", "av01", "vp08",
        "vp09", "apch", "apcn", "apcs", "apco", "ap4h", "ap4x",
    ]
    private static let encryptedSound: String = "enca"
    private static let pictureFieldsBytes: Int = 78
    private static let mpeg4Visual: Int = 0x20

    private let table: Box
    private let handler: String
    /// How the samples are coded.
    private let entries: [Box]

    /// Refuses subtitles: a film needs them, but drones write their position there.
    init(_ track: Box) throws(Box.Refusal) {
        let media: Box = try track.child("mdia")
        handler = try media.handler()
        table = try media.child("minf").child("stbl")
        entries = try table.child("stsd").children(after: 8)
        if hasPictures {
            guard !entries.isEmpty else { throw Box.Refusal() }
            for entry in entries where try !MovieTrack.isKnownCoding(entry) { throw Box.Refusal() }
        } else if !isMetadata {
            guard handler == "soun", !entries.map(\.type).contains(MovieTrack.encryptedSound) else {
                throw Box.Refusal()
            }
        }
    }

    /// The code `mp4v` stands for any coding of pictures. Its descriptors name the real one (ISO/IEC 14496-1).
    private static func isKnownCoding(_ entry: Box) throws(Box.Refusal) -> Bool {
        guard entry.type == "mp4v" else { return pictureCodings.contains(entry.type) }
        var fields: Box.Fields = try entry.child("esds", after: pictureFieldsBytes).fields(after: 4)
        try enter(descriptor: 3, in: &fields)
        try fields.take(2)
        // These flags announce further fields, which no camera writes.
        guard try fields.number(bytes: 1) & 0xE0 == 0 else { return false }
        try enter(descriptor: 4, in: &fields)
        return try fields.number(bytes: 1) == mpeg4Visual
    }

    private static func enter(descriptor tag: Int, in fields: inout Box.Fields) throws(Box.Refusal) {
        guard try fields.number(bytes: 1) == tag else { throw Box.Refusal() }
        // The last byte of a length lacks the high bit.
        while try fields.number(bytes: 1) >= 0x80 {}
    }

    var hasPictures: Bool { MovieTrack.pictures.contains(handler) }

    var isMetadata: Bool { MovieTrack.records.contains(handler) }

    /// Where the names of the maker and of the encoder stand.
    var names: [Range<Int>] {
        guard hasPictures else { return [] }
        return entries.flatMap { [$0.content.dropFirst(12).prefix(4), $0.content.dropFirst(42).prefix(32)] }
    }

    /// Where its samples lie in the file.
    func chunks(atMost limit: Int) throws(Box.Refusal) -> [Range<Int>] {
        let places: Box = try table.child("stco", "co64")
        var offsets: Box.Fields = places.fields(after: 4)
        var runs: Box.Fields = try table.child("stsc").fields(after: 8)
        var sizes: Box.Fields = try table.child("stsz").fields(after: 4)
        let fixedSize: Int = try sizes.number(bytes: 4)
        var samplesLeft: Int = try sizes.number(bytes: 4)
        let chunkCount: Int = try offsets.number(bytes: 4)
        let least: Int = try sampleBytesMin()
        guard fixedSize == 0 || fixedSize >= least, fixedSize < 1 << 30, chunkCount <= limit else {
            throw Box.Refusal()
        }

        var (chunks, samples): ([Range<Int>], Int) = ([], 0)
        var nextRun: Int? = runs.unread.isEmpty ? nil : try runs.number(bytes: 4)
        for index in 0..<chunkCount {
            if nextRun == index + 1 {
                samples = try runs.number(bytes: 4)
                try runs.take(4)
                nextRun = runs.unread.isEmpty ? nil : try runs.number(bytes: 4)
            }
            let count: Int = min(samples, samplesLeft)
            var length: Int = count * fixedSize
            for _ in 0..<(fixedSize == 0 ? count : 0) { length += try sizes.number(bytes: 4) }
            let start: Int = try offsets.number(bytes: places.type == "co64" ? 8 : 4)
            chunks.append(start..<start + length)
            samplesLeft -= count
        }
        guard samplesLeft == 0 else { throw Box.Refusal() }
        return chunks
    }

    /// Old QuickTime sound claims one byte for each sample, or the size of one channel. Players know better.
    private func sampleBytesMin() throws(Box.Refusal) -> Int {
        guard handler == "soun", var fields = entries.first?.fields(after: 8), try fields.number(bytes: 2) < 2 else {
            return 2
        }
        try fields.take(6)
        let (channels, bits): (Int, Int) = (try fields.number(bytes: 2), try fields.number(bytes: 2))
        return max(2, channels * bits / 8)
    }
}
