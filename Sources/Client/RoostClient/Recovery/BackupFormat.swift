import Foundation

/// The JSON of a backup, which the browser client reads and writes too.
enum BackupFormat {
    /// A message, an event of a group, or only the id of a message that was deleted.
    struct Record: Codable {
        var id: Data?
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
    }

    struct Part: Codable {
        let id: String
        let key: Data
    }

    struct Head: Codable {
        var savedAtMs: Int64
        var parts: [Part]
        /// Payloads of the types `verified`, `group keys` and `lifetimes`.
        var contents: [Data]
        var accepted: [String]
        /// What only one kind of app understands, by its name. The others pass it on.
        var apps: [String: Data]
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
            let place: Int = record.id?.suffix(2).reduce(0) { $0 << 8 | Int($1) } ?? 1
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

    /// Joins backups, the latest first. A deletion in any of them wins, and so does an edit.
    static func merge(_ backups: [[Record]]) -> [Record] {
        var (merged, places) = ([Record](), [Data: Int]())
        for (number, backup) in backups.enumerated() {
            for record in backup {
                let name: Data = record.id ?? Data("\(record.chat ?? "") \(record.atMs ?? 0)".utf8)
                guard let place = places[name], number > 0 || record.id != nil else {
                    places[name] = merged.count
                    merged.append(record)
                    continue
                }
                let isNewer: Bool = record.edited == true && merged[place].edited != true && merged[place].chat != nil
                if record.chat == nil || isNewer { merged[place] = record }
            }
        }
        return backups.count > 1 ? merged.sorted { $0.atMs ?? 0 < $1.atMs ?? 0 } : merged
    }
}
