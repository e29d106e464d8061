import GRDB
import RoostConnection

/// When something was written to a person, although its message enters the history only later.
struct WritingTimes {
    private static let prefix: String = "meant "

    private let history: History

    init(_ history: History) {
        self.history = history
    }

    func time(of name: String) throws -> Int64? {
        try history.value(Int64.self, named: Self.prefix + name)
    }

    /// Keeps the earliest time.
    func note(_ time: Int64, for name: String) throws {
        guard !name.hasPrefix("~"), try time < self.time(of: name) ?? .max else { return }
        try history.setValue(time, named: Self.prefix + name)
    }

    /// Drops the times of those for whom nothing waits any more.
    func forgetFinished() throws {
        let sql: String = """
            SELECT substr(name, length(?1) + 1) AS person FROM setting WHERE name GLOB ?2
            AND NOT EXISTS (SELECT 1 FROM outbox WHERE conversation = person)
            """
        let names: [String] = try history.rows(sql, [Self.prefix, Self.prefix + "*"]).map { $0[0] }
        guard !names.isEmpty else { return }
        let uploading: Set<String> = Set(try history.fileExchange().outgoing.map(\.to))
        for name in names where !uploading.contains(name) { try history.setValue(nil, named: Self.prefix + name) }
    }
}
