/// A part of an MP4, MOV, HEIC or AVIF file: a length, a type and the content (ISO/IEC 14496-12).
struct Box {
    /// The file is damaged, or cleaning could spoil it.
    struct Refusal: Error {}

    /// Reads big-endian numbers.
    struct Fields {
        fileprivate let file: [UInt8]
        private(set) var unread: Range<Int>

        /// The sum of a few of them cannot overflow.
        mutating func number(bytes: Int) throws(Refusal) -> Int {
            let start: Int = try take(bytes).lowerBound
            guard bytes <= 8, let number = file.number(at: start, bytes: bytes), (0..<1 << 48).contains(number) else {
                throw Refusal()
            }
            return number
        }

        mutating func type() throws(Refusal) -> String { String(decoding: file[try take(4)], as: UTF8.self) }

        @discardableResult
        mutating func take(_ count: Int) throws(Refusal) -> Range<Int> {
            guard (0...unread.count).contains(count) else { throw Refusal() }
            defer { unread = unread.dropFirst(count) }
            return unread.prefix(count)
        }
    }

    private static let childrenMax: Int = 65_536

    let type: String
    let header: Range<Int>
    let content: Range<Int>
    private let file: [UInt8]

    /// The whole file as a box without a type.
    static func root(of file: [UInt8]) -> Box { Box(type: "", header: 0..<0, content: file.indices, file: file) }

    /// The first byte of a *full box*. Three bytes of flags follow it.
    var version: Int { file[content].first.map { Int($0) } ?? 0 }

    func fields(after skipped: Int) -> Fields { Fields(file: file, unread: content.dropFirst(skipped)) }

    func children(after skipped: Int = 0) throws(Refusal) -> [Box] {
        var (fields, boxes): (Fields, [Box]) = (fields(after: skipped), [])
        // QuickTime may end a list with four zeros.
        while fields.unread.count >= 8 {
            let start: Int = fields.unread.lowerBound
            var size: Int = try fields.number(bytes: 4)
            let type: String = try fields.type()
            if size <= 1 { size = size == 0 ? content.upperBound - start : try fields.number(bytes: 8) }
            let header: Range<Int> = start..<fields.unread.lowerBound
            boxes.append(Box(type: type, header: header, content: try fields.take(size - header.count), file: file))
            guard boxes.count <= Box.childrenMax else { throw Refusal() }
        }
        return boxes
    }

    /// The only child of one of these types.
    func child(_ types: String..., after skipped: Int = 0) throws(Refusal) -> Box {
        let found: [Box] = try children(after: skipped).filter { types.contains($0.type) }
        guard found.count == 1 else { throw Refusal() }
        return found[0]
    }

    /// What kind of data a track's `mdia`, or a `meta`, describes.
    func handler(after skipped: Int = 0) throws(Refusal) -> String {
        var fields: Fields = try child("hdlr", after: skipped).fields(after: 8)
        return try fields.type()
    }
}
