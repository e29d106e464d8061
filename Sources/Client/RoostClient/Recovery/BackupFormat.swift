import Foundation
import RoostCore
import RoostEncryption

/// The JSON of a backup, which the browser client reads and writes too.
package enum BackupFormat {
    /// A message, an event, or only the id of a message that was deleted.
    package struct Record: Codable, Equatable, Sendable {
        var id: Data?
        /// The id of a message that the writer lacks, and that other backups may have.
        var had: Data?
        /// The id of the message for which the line `deletedByAdmin` stands.
        var deleted: Data?
        var chat: String?
        var author: String?
        var atMs: Int64?
        var content: Data?
        var event: Data?
        var edited: Bool?
        var unread: Bool?
        var folded: Bool?
        var mark: String?
        var reactions: [String: String]?
        var loss: RoostClient.Message.Loss?
        var origin: Place?
        var received: Place?

        /// `nil` if no history can take it.
        var place: (chat: String, author: String, time: Int64)? {
            guard let chat, Address(chat) != nil, let author, let atMs, (0..<1 << 53).contains(atMs) else { return nil }
            return (chat, author, atMs)
        }
    }

    /// Where later receipts name a message: device, stream and number.
    struct Place: Codable, Equatable {
        /// `nil` if the place cannot be read. That must not cost the message.
        private(set) var key: StreamKey?
        private(set) var number: Int64 = 0

        init?(column: String?, number: Int64?) {
            let ids: [UInt64] = column?.split(separator: ":").compactMap { UInt64($0) } ?? []
            guard ids.count == 2, let number, number > 0 else { return nil }
            key = StreamKey(device: DeviceID(ids[0]), stream: StreamID(ids[1]))
            self.number = min(number, 1 << 40)
        }

        init(from decoder: any Decoder) {
            do {
                var list = try decoder.unkeyedContainer()
                let column: String = try list.decode(String.self) + ":" + list.decode(String.self)
                let place: Place? = Place(column: column, number: try list.decode(Int64.self))
                (key, number) = (place?.key, place?.number ?? 0)
            } catch {
                key = nil
            }
        }

        func encode(to encoder: any Encoder) throws {
            var list = encoder.unkeyedContainer()
            try list.encode(contentsOf: key?.column.split(separator: ":").map(String.init) ?? [])
            try list.encode(number)
        }
    }

    struct Part: Codable {
        let id: String
        let key: Data

        @Sendable func open(_ bytes: [UInt8]) throws -> [UInt8] {
            try Primitives.open(bytes, key: SecretBytes(Array(key)), aad: [])
        }
    }

    package struct Head: Codable, Sendable {
        var savedAtMs: Int64
        var parts: [Part]
        /// Payloads of the types `verified`, `group keys` and `lifetimes`.
        var contents: [Data]
        var accepted: [String]
        /// What only one kind of app understands, by its name. The others pass it on.
        var apps: [String: Data]
        /// By user. Release 0.7 has saved none.
        package var identities: [String: Data]?
        /// How many files of its messages the backup lacks.
        var unsavedFiles: Int?
        package var deletions: [UnmetDeletion]?
    }

    /// Cuts records into parts at places that depend on their ids, so a change leaves most parts as they are.
    struct Cutter {
        /// Proxies often refuse a request of more than 1 MiB.
        private static let bytesMax = 800_000

        private var held: [(json: Data, place: Int)] = []
        private var bytes: Int = 0

        /// Returns a part if this record ends one.
        mutating func add(_ record: Record) throws -> [UInt8]? {
            let json: Data = try History.json(record)
            let place: Int = (record.id ?? record.had)?.suffix(2).reduce(0) { $0 << 8 | Int($1) } ?? 1
            held.append((json, place))
            bytes += json.count
            return bytes > Cutter.bytesMax || held.count >= 256 && place % 2048 == 0 ? take(held.count) : nil
        }

        /// The rest in small parts, because each new message changes the last one.
        mutating func finish() -> [[UInt8]] {
            var parts: [[UInt8]] = []
            while !held.isEmpty {
                parts.append(take((held.dropFirst(63).firstIndex { $0.place % 64 == 0 } ?? held.count - 1) + 1))
            }
            return parts
        }

        /// The rest in one part.
        mutating func rest() -> [UInt8]? { held.isEmpty ? nil : take(held.count) }

        private mutating func take(_ count: Int) -> [UInt8] {
            var json: [UInt8] = []
            for record in held.prefix(count) {
                json.append(UInt8(ascii: json.isEmpty ? "[" : ","))
                json += record.json
                bytes -= record.json.count
            }
            held.removeFirst(count)
            return BackupFormat.padded(json + [UInt8(ascii: "]")])
        }
    }

    /// Hides the exact length.
    static func padded(_ json: [UInt8]) -> [UInt8] {
        json + [UInt8](repeating: UInt8(ascii: " "), count: -json.count & 4095)
    }

    /// Joins backups, the latest first. A deletion for everyone in any of them wins, and so does an edit.
    package static func merge(_ backups: [[Record]]) -> [Record] {
        let byAdmins: Set<Data> = Set(backups.joined().compactMap(\.deleted))
        let ids: Set<Data> = byAdmins.union(backups.joined().compactMap(\.id))
        var (merged, places, writers) = ([Record](), [Data: Int](), [Data: Int]())
        for (number, backup) in backups.enumerated() {
            for record in backup where record.had.map(ids.contains) != true {
                guard let id = record.id else {
                    // One backup can have several lines of the same time.
                    let name: Data =
                        record.had ?? record.deleted ?? Data("\(record.chat ?? "") \(record.atMs ?? 0)".utf8)
                    if writers[name] == nil { writers[name] = number }
                    if writers[name] == number { merged.append(record) }
                    continue
                }
                // The line of an admin's deletion stands for it.
                if byAdmins.contains(id) { continue }
                if let place = places[id] {
                    merged[place] = join(merged[place], record)
                } else {
                    places[id] = merged.count
                    merged.append(record)
                }
            }
        }
        return backups.count > 1 ? merged.sorted { $0.atMs ?? 0 < $1.atMs ?? 0 } : merged
    }

    /// The backups without deletions, and with only the first record of each message.
    package static func firstOfEach(_ backups: [[Record]]) -> [[Record]] {
        var seen: Set<Data> = []
        return backups.map { records in
            records.filter { record in
                record.chat != nil && record.deleted == nil && record.id.map { seen.insert($0).inserted } != false
            }
        }
    }

    private static func join(_ later: Record, _ earlier: Record) -> Record {
        guard later.chat != nil, earlier.chat != nil else { return Record(id: later.id) }
        var joined: Record = earlier.edited == true && later.edited != true ? earlier : later
        if let marked = [later, earlier].first(where: { $0.mark != nil || $0.loss != nil }) {
            (joined.mark, joined.loss) = (marked.mark, marked.loss)
        }
        return joined
    }
}
