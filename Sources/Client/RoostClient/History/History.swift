import Foundation
import GRDB
import RoostCore
import RoostEncryption
import RoostFiles

/// The conversations of one device, and their rules, during one transaction. It knows neither keys nor the network.
package final class History {
    package typealias Message = RoostClient.Message
    typealias Failure = RoostClient.Failure

    /// The consequences of this transaction for other parts.
    package struct Effects {
        /// Events to report after the transaction.
        package var events: [RoostClient.Event] = []
        /// Payloads whose text is gone from the history. The machine must delete its copies.
        package var forgotten: [MessageID] = []
        /// Messages that this account has reported and this device has opened. Their authors must be told.
        package var opened: [(hash: MessageID, conversation: String)] = []
        /// Messages whose content is gone.
        var removed: [Message.ID] = []
        /// Files that have got or lost a message.
        var files: [FileID] = []
        /// Conversations with a copy of a message that was read. The nodes count it as unread.
        var reread: Set<String> = []
        /// Whether the nodes must be asked about the account of a reader.
        var hasDoubts = false
        var hasAdminDeletions: Bool = false
        /// Whether another own device's message of a lost time has come.
        package var mayHaveOrphans: Bool = false
        var trail: UpdateLog.Trail = UpdateLog.Trail()
    }

    static let ownerName = "owner"
    static let needsScrubName = "needsScrub"
    private static let clockOffsetName = "clockOffset"
    private static let noticesMax = 1000

    let db: Database
    let user: String
    /// This device's clock.
    let now: Int64
    package var effects = Effects()

    init(db: Database, user: String, now: Int64) {
        self.db = db
        self.user = user
        self.now = now
    }

    func emit(_ event: RoostClient.Event) { effects.events.append(event) }

    func report(_ id: Message.ID, as event: (Message) -> RoostClient.Event) throws {
        if let message = try message(id) { emit(event(message)) }
    }

    // MARK: Statements

    /// Returns the number of changed rows.
    @discardableResult
    func run(_ sql: String, _ arguments: StatementArguments = []) throws -> Int {
        try db.cachedStatement(sql: sql).execute(arguments: arguments)
        return db.changesCount
    }

    func rows(_ sql: String, _ arguments: StatementArguments = []) throws -> [Row] {
        try Row.fetchAll(db.cachedStatement(sql: sql), arguments: arguments)
    }

    /// The first column, without NULL.
    func numbers(_ sql: String, _ arguments: StatementArguments = []) throws -> [Int64] {
        try rows(sql, arguments).compactMap { $0[0] as Int64? }
    }

    static func json(_ value: some Encodable) throws -> Data {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        return try encoder.encode(value)
    }

    // MARK: Settings

    func value<Value: Decodable>(_ type: Value.Type, named name: String) throws -> Value? {
        try rows("SELECT json FROM setting WHERE name = ?", [name]).first.map {
            try JSONDecoder().decode(type, from: $0[0])
        }
    }

    package func setValue(_ value: (any Encodable)?, named name: String) throws {
        if let value {
            try run("INSERT OR REPLACE INTO setting VALUES (?, ?)", [name, try History.json(value)])
        } else {
            try run("DELETE FROM setting WHERE name = ?", [name])
        }
    }

    var needsScrub: Bool { get throws { try value(Bool.self, named: History.needsScrubName) ?? false } }

    func setNeedsScrub() throws { try setValue(true, named: History.needsScrubName) }

    // MARK: The nodes' clock

    /// The time by the nodes' clocks, as far as it is known. Messages carry that time, and this clock may be wrong.
    var nodeTime: Int64 { get throws { now + (try value(Int64.self, named: History.clockOffsetName) ?? 0) } }

    func learn(nodeTime time: Int64) throws {
        // A smaller difference may be the delay of the answer.
        if abs(time - (try nodeTime)) > 10_000 { try setValue(time - now, named: History.clockOffsetName) }
    }

    // MARK: Notices

    func tell(_ notice: RoostClient.Notice) throws {
        emit(.notice(notice))
        guard notice.isKept else { return }
        try run("INSERT OR REPLACE INTO notice VALUES (?)", [try History.json(notice)])
        try run("DELETE FROM notice WHERE rowid <= ? - ?", [db.lastInsertedRowID, History.noticesMax])
    }

    func notices() throws -> [RoostClient.Notice] {
        try rows("SELECT json FROM notice ORDER BY rowid").map {
            try JSONDecoder().decode(RoostClient.Notice.self, from: $0[0])
        }
    }

    func dismissNotices(where isOver: (RoostClient.Notice) -> Bool) throws {
        try notices().filter(isOver).forEach(dismiss)
    }

    func dismiss(_ notice: RoostClient.Notice) throws {
        try run("DELETE FROM notice WHERE json = ?", [try History.json(notice)])
    }
}

extension MessageID {
    var data: Data { Data(bytes) }

    init?(column: Data?) {
        guard let column else { return nil }
        self.init(Array(column))
    }
}

extension Int64 {
    /// A time or a number from the nodes, limited so that sums and differences cannot overflow.
    init(remote number: UInt64) { self.init(Swift.min(number, 1 << 53)) }

    /// A time or a position as a column.
    init(remote number: some BoundedNumber) { self.init(remote: number.rawValue) }

    /// An id as a column. SQLite has no unsigned numbers.
    init(bitPattern id: some OpaqueID) { self.init(bitPattern: id.rawValue) }
}

extension Date {
    init(milliseconds: Int64) { self.init(timeIntervalSince1970: Double(milliseconds) / 1000) }
}
