import RoostFiles

/// The files of which a node should have a whole copy, and has none.
public struct FileFaults: Sendable {
    /// What is wrong with one file.
    public struct Fault: Equatable, Sendable {
        /// The damaged parts; `nil` if no part is known to be whole.
        public var parts: Set<Int>?
        /// Whether the loss is recorded, because no other node had the rest.
        public var isLost: Bool

        /// Creates a fault.
        public init(parts: Set<Int>? = nil, isLost: Bool = false) {
            (self.parts, self.isLost) = (parts, isLost)
        }

        /// Whether some of these bytes may be wrong.
        public func touches(_ bytes: Range<Int>) -> Bool {
            parts?.contains { bytes.overlaps($0 * FileID.partBytes..<($0 + 1) * FileID.partBytes) } ?? true
        }
    }

    /// The number of files whose loss is recorded.
    public private(set) var lostCount: Int = 0
    private var faults: [FileID: Fault] = [:]
    private var due: Set<FileID> = []

    /// Creates an empty table.
    public init() {}

    /// A new fault is due for a repair.
    public subscript(file: FileID) -> Fault? {
        get { faults[file] }
        set {
            let old: Fault? = faults[file]
            lostCount += (newValue?.isLost == true ? 1 : 0) - (old?.isLost == true ? 1 : 0)
            if old == nil, newValue != nil { due.insert(file) }
            faults[file] = newValue
        }
    }

    /// The number of files that are not given up.
    public var inRepairCount: Int { faults.count - lostCount }

    /// The files whose loss is recorded.
    public var lost: [FileID] { faults.filter(\.value.isLost).map(\.key) }

    /// Asks for one more repair of a file with a fault.
    public mutating func retry(_ file: FileID) {
        if faults[file] != nil { due.insert(file) }
    }

    /// Returns each file once for each request.
    public mutating func takeDue() -> Set<FileID> {
        defer { due = [] }
        return due
    }
}
