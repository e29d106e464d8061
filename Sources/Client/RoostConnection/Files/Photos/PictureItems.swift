/// The items of a HEIC or AVIF picture, which its box `meta` lists (ISO/IEC 23008-12).
struct PictureItems {
    /// Coded pictures, and the recipes that join them.
    private static let pictures: Set<String> = ["hvc1", "av01", "avc1", "grid", "iden", "iovl", "tmap"]
    /// XMP is of the type `mime`. `free` is what a cleaning has left.
    private static let records: Set<String> = ["Exif", "mime", "iptc", "uri ", "free"]

    /// Where the pictures lie in the file.
    private(set) var extents: [Range<Int>] = []
    /// Where the types of the other items stand.
    private(set) var recordTypes: [Range<Int>] = []

    init(_ meta: Box) throws(Box.Refusal) {
        let list: Box = try meta.child("iinf", after: 4)
        var kept: Set<Int> = []
        for entry in try list.children(after: list.version == 0 ? 6 : 8) {
            guard entry.type == "infe", (2...3).contains(entry.version) else { throw Box.Refusal() }
            var fields: Box.Fields = entry.fields(after: 4)
            let id: Int = try fields.number(bytes: entry.version == 2 ? 2 : 4)
            try fields.take(2)
            let place: Range<Int> = fields.unread.prefix(4)
            switch try fields.type() {
            case let type where PictureItems.pictures.contains(type): kept.insert(id)
            case let type where PictureItems.records.contains(type): recordTypes.append(place)
            default: throw Box.Refusal()
            }
        }
        try locate(kept, in: meta)
    }

    private mutating func locate(_ items: Set<Int>, in meta: Box) throws(Box.Refusal) {
        let table: Box = try meta.child("iloc", after: 4)
        let inline: Int? = try meta.children(after: 4).first { $0.type == "idat" }?.content.lowerBound
        var fields: Box.Fields = table.fields(after: 4)
        let widths: Int = try fields.number(bytes: 2)
        let (offsetBytes, lengthBytes, baseBytes): (Int, Int, Int) = (widths >> 12, widths >> 8 & 15, widths >> 4 & 15)
        let (hasMethods, idBytes): (Bool, Int) = (table.version > 0, table.version < 2 ? 2 : 4)
        guard table.version <= 2, lengthBytes > 0 else { throw Box.Refusal() }
        for _ in 0..<(try fields.number(bytes: idBytes)) {
            let isKept: Bool = items.contains(try fields.number(bytes: idBytes))
            let method: Int = try fields.number(bytes: hasMethods ? 2 : 0) & 15
            let isInThisFile: Bool = try fields.number(bytes: 2) == 0
            let base: Int = try fields.number(bytes: baseBytes)
            for _ in 0..<(try fields.number(bytes: 2)) {
                try fields.take(hasMethods ? widths & 15 : 0)
                let offset: Int = try fields.number(bytes: offsetBytes)
                let length: Int = try fields.number(bytes: lengthBytes)
                guard isKept else { continue }
                // A length of 0 means the whole file.
                guard let origin = method == 0 ? 0 : inline, method <= 1, isInThisFile, length > 0,
                    extents.count < BoxFile.partsMax
                else { throw Box.Refusal() }
                let start: Int = origin + base + offset
                extents.append(start..<start + length)
            }
        }
    }
}
