import RoostCore

/// Names with a time each, sorted by name. If there are too many, the entry with the earliest time is removed.
public struct TimedNames: Equatable, Sendable {
    /// A name and its time.
    public struct Entry: Equatable, Sendable {
        /// The user's name.
        public let name: UserName
        /// The time.
        public let time: WallTime
    }

    /// The entries, sorted by name.
    public private(set) var entries: [Entry] = []

    /// Creates an empty list.
    public init() {}

    /// Whether the list is empty.
    public var isEmpty: Bool { entries.isEmpty }

    /// The time of a name; `nil` if the list does not contain it.
    public func time(of name: UserName) -> WallTime? {
        let index = entries.partitionPoint { $0.name < name }
        return index < entries.count && entries[index].name == name ? entries[index].time : nil
    }

    /// Adds a name or changes its time.
    mutating func set(_ name: UserName, time: WallTime) {
        remove(name)
        entries.insert(Entry(name: name, time: time), at: entries.partitionPoint { $0.name < name })
    }

    /// Removes a name if the list contains it.
    mutating func remove(_ name: UserName) {
        let index = entries.partitionPoint { $0.name < name }
        if index < entries.count, entries[index].name == name { entries.remove(at: index) }
    }

    /// Removes the entry with the earliest time.
    mutating func removeEarliest() {
        if let earliest = entries.min(by: { $0.time < $1.time }) { remove(earliest.name) }
    }

    // MARK: Bytes

    /// The maximum encoded size of the entries.
    var bytes: Int { entries.reduce(0) { $0 + TimedNames.bytes(of: $1.name) } }

    /// The maximum encoded size of an entry: the name with its length, and a varint.
    static func bytes(of name: UserName) -> Int { name.text.utf8.count + 1 + 10 }

    func encode(into writer: inout ByteWriter) {
        writer.writeCount(entries.count)
        for entry in entries {
            writer.writeText(entry.name.text)
            writer.writeNumber(entry.time)
        }
    }

    init(from reader: inout ByteReader, countMax: Int) throws(ByteReaderError) {
        for _ in 0..<(try reader.readCount(limit: countMax)) {
            let entry = Entry(name: try reader.readUserName(), time: try reader.readWallTime())
            if let last = entries.last, last.name >= entry.name { throw .invalidValue(field: "people order") }
            entries.append(entry)
        }
    }
}
