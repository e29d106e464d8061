import RoostCore
import RoostFiles

/// What a node keeps in memory of its files: enough to compare them with another owner, and to find those that need
/// work, without reading a record.
///
/// Files are sorted into *places*, the slots of the finest ring. So a slot of any ring is a range of places. The digest
/// of a range is the sum of its files' digests, which a change corrects without a look at other files.
public struct FileIndex: Sendable {
    /// All places.
    public static let places: Range<Int> = 0..<SlotCount.most.value

    private struct Place: Sendable {
        /// Sorted by key.
        var files: [IndexedFile] = []
        var digest: UInt64 = 0
    }

    /// The number of files whose bytes are on this disk.
    public private(set) var storedFiles = 0
    /// Their size.
    public private(set) var storedBytes = 0
    /// Empty until the first file, because it takes 1 MiB.
    private var table: [Place] = []

    /// Creates an index without files.
    public init() {}

    /// The places of a slot.
    public static func places(of slot: Slot, among count: SlotCount) -> Range<Int> {
        let width: Int = places.count / count.value
        return Int(slot.index) * width..<(Int(slot.index) + 1) * width
    }

    /// The entry of a file.
    public subscript(file: FileID) -> IndexedFile? {
        get {
            guard !table.isEmpty else { return nil }
            let (place, position, isFound) = search(file)
            return isFound ? table[place].files[position] : nil
        }
        set {
            if table.isEmpty { table = [Place](repeating: Place(), count: FileIndex.places.count) }
            let (place, position, isFound) = search(file)
            if isFound {
                let old: IndexedFile = table[place].files.remove(at: position)
                table[place].digest &-= old.digest
                storedFiles -= old.storedBytes.signum()
                storedBytes -= old.storedBytes
            }
            guard let newValue else { return }
            table[place].files.insert(newValue, at: position)
            table[place].digest &+= newValue.digest
            storedFiles += newValue.storedBytes.signum()
            storedBytes += newValue.storedBytes
        }
    }

    /// The files in some places.
    public func files(in places: Range<Int>) -> [IndexedFile] { self[places: places].flatMap(\.files) }

    /// The next ``FileDigest/countMax`` files in some places. The file `last` need not exist any more.
    public func page(of places: Range<Int>, after last: FileID?) -> [FileDigest] {
        guard !table.isEmpty else { return [] }
        let start = last.map(search) ?? (place: 0, position: 0, isFound: false)
        var page: [FileDigest] = []
        for place in places.clamped(to: start.place..<table.count) where page.count < FileDigest.countMax {
            let skipped: Int = place == start.place ? start.position + (start.isFound ? 1 : 0) : 0
            for entry in table[place].files.dropFirst(skipped).prefix(FileDigest.countMax - page.count) {
                page.append(.file(entry.file, entry.digest))
            }
        }
        return page
    }

    /// Whether this node has the same as the sender of a digest.
    public func matches(_ other: FileDigest) -> Bool {
        switch other {
        case .places(let places, let value): digest(of: places) == value
        case .file(let file, let value): self[file]?.digest == value
        }
    }

    func count(in places: Range<Int>) -> Int { self[places: places].reduce(0) { $0 + $1.files.count } }

    func digest(of places: Range<Int>) -> UInt64 { self[places: places].reduce(0) { $0 &+ $1.digest } }

    private subscript(places places: Range<Int>) -> ArraySlice<Place> { table[places.clamped(to: table.indices)] }

    /// A binary search, because users can choose files that share a place.
    private func search(_ file: FileID) -> (place: Int, position: Int, isFound: Bool) {
        let place = Int(SlotCount.most.slot(of: file.description).index)
        let (key, files) = (IndexedFile.key(of: file), table[place].files)
        var (low, high) = (0, files.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if files[middle].key < key { low = middle + 1 } else { high = middle }
        }
        return (place, low, low < files.count && files[low].key == key)
    }
}
