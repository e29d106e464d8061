import RoostCore
import RoostFiles

/// Finds the files that another owner lacks, or has with another record. It begins with a digest for each slot, and
/// narrows each difference down to files. What only the other owner has is found by that owner's comparison.
public struct FileComparison: Sendable {
    /// A range that differs is split into this many, unless it has no more files than that.
    private static let parts = 16

    private enum Step: Sendable {
        case ask(Range<Int>)
        case narrow(Range<Int>)
        case askFile(IndexedFile)
    }

    /// A stack: differences are followed to the end first, which keeps it short.
    private var steps: [Step]
    private var asked: [FileDigest] = []

    /// Begins to compare these slots.
    public init(_ slots: [Slot], among count: SlotCount) {
        steps = slots.map { .ask(FileIndex.places(of: $0, among: count)) }
    }

    /// The digests for the next request; `nil` at the end.
    public mutating func next(in index: FileIndex) -> [FileDigest]? {
        asked = []
        while asked.count < FileDigest.countMax, let step = steps.popLast() {
            switch step {
            case .ask(let places):
                if index.count(in: places) > 0 { asked.append(.places(places, index.digest(of: places))) }
            case .narrow(let places):
                narrow(places, in: index)
            case .askFile(let entry):
                if entry.digest != 0 { asked.append(.file(entry.file, entry.digest)) }
            }
        }
        return asked.isEmpty ? nil : asked
    }

    /// Takes the answer to the last request. Returns the files to offer. A digest without an answer differs.
    public mutating func answered(_ matches: [Bool]) -> [FileID] {
        var files: [FileID] = []
        for (position, digest) in asked.enumerated() where position >= matches.count || !matches[position] {
            switch digest {
            case .places(let places, _): steps.append(.narrow(places))
            case .file(let file, _): files.append(file)
            }
        }
        return files
    }

    private mutating func narrow(_ places: Range<Int>, in index: FileIndex) {
        guard places.count > 1, index.count(in: places) > FileComparison.parts else {
            return steps.append(contentsOf: index.files(in: places).map(Step.askFile))
        }
        let width: Int = max(1, places.count / FileComparison.parts)
        for start in stride(from: places.lowerBound, to: places.upperBound, by: width) {
            steps.append(.ask(start..<start + width))
        }
    }
}
