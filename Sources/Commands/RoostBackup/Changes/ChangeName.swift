import RoostCore

/// A place among the changes of a target. Series and their pieces are numbered from 1.
struct ChangePosition: Hashable, Comparable, Sendable {
    var series: Int = 0
    var piece: Int = 0

    static func < (left: ChangePosition, right: ChangePosition) -> Bool {
        (left.series, left.piece) < (right.series, right.piece)
    }

    func write(to writer: inout ByteWriter) {
        for count in [series, piece] { writer.writeCount(count) }
    }

    static func read(from reader: inout ByteReader) throws -> ChangePosition {
        ChangePosition(
            series: try reader.readCount(limit: FileName.numberMax),
            piece: try reader.readCount(limit: FileName.numberMax))
    }
}

/// The name of a piece of changes, or of the head of a series.
struct ChangeName: Hashable, Sendable, CustomStringConvertible {
    let series: Int
    /// `nil` for the head.
    let piece: Int?

    init(series: Int, piece: Int? = nil) { (self.series, self.piece) = (series, piece) }

    init?(_ text: String) {
        let numbers: [Int] = text.split { $0 == "-" || $0 == "." }.compactMap { Int($0) }
        guard let series = numbers.first, numbers.allSatisfy((1..<FileName.numberMax).contains) else { return nil }
        self.init(series: series, piece: numbers.dropFirst().first)
        guard description == text else { return nil }
    }

    /// A head stands behind all pieces of its series.
    var position: ChangePosition { ChangePosition(series: series, piece: piece ?? FileName.numberMax) }

    var description: String {
        func padded(_ number: Int, to width: Int) -> String {
            String(repeating: "0", count: max(0, width - "\(number)".count)) + "\(number)"
        }
        let ending: String = piece.map { "-\(padded($0, to: 9)).piece" } ?? ".head"
        return "\(TargetPart.changes.rawValue)-\(padded(series, to: 6))\(ending)"
    }
}
