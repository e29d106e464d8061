/// A track of a video.
struct MovieTrack {
    private static let pictures: Set<String> = ["vide", "pict", "auxv"]
    /// Positions, sensors, faces and time codes.
    private static let records: Set<String> = ["meta", "camm", "data", "tmcd", "hint"]
    /// Each JPEG can have a camera's record. The others are encrypted.
    private static let refusedCodings: Set<String> = ["jpeg", "mjpa", "mjpb", "encv", "enca"]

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
        guard hasPictures || isMetadata || handler == "soun",
            MovieTrack.refusedCodings.isDisjoint(with: entries.map(\.type))
        else { throw Box.Refusal() }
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
