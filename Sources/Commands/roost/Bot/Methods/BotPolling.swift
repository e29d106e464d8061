import HTTPTypes
import RoostClient

/// `getUpdates`. Only one call waits at a time: two bots would each get a part of the updates.
actor BotPolling {
    private static let allowedName: String = "allowedUpdates"
    private static let secondsMax: Int64 = 300
    /// Each answer costs syncs and a read receipt. So a busy bot gets its updates in portions, and a quiet one at once.
    private static let spacing: Duration = .milliseconds(20)

    private let wording: BotWording
    private var waiting: Task<Void, any Error>?
    private var calls: Int = 0
    private var nextPortion: ContinuousClock.Instant = .now

    init(wording: BotWording) { self.wording = wording }

    func updates(_ options: BotOptions) async throws -> JSONValue {
        let client: RoostClient = wording.chats.client
        var offset: Int64 = try options.integer("offset") ?? 0
        guard offset < 1 << 52 else { throw BotRefusal.bad("offset must be the last update_id plus 1") }
        let limit: Int = Int(min(max(try options.integer("limit") ?? 100, 1), 100))
        let seconds: Int64 = min(max(try options.integer("timeout") ?? 0, 0), BotPolling.secondsMax)
        let end: ContinuousClock.Instant = .now + .seconds(seconds)
        let given: [String]? = try options.texts("allowed_updates")
        calls += 1
        let call: Int = calls
        waiting?.cancel()
        let allowed: [String] = try await allowedUpdates(given)
        if .now < nextPortion { try await Task.sleep(until: nextPortion) }
        while calls == call {
            let updates: [Update] = try await BotUpdates.exchange(offset: offset, limit: limit, of: client) {
                // Libraries make the list by themselves, and do not know Roost's events.
                let field: String = BotWording.field(of: $0)
                return field == "roost_event"
                    || (allowed.isEmpty ? field != "message_reaction" : allowed.contains(field))
            }
            if !updates.isEmpty || .now >= end {
                if !updates.isEmpty, updates.count < limit { nextPortion = .now + BotPolling.spacing }
                var list: [JSONValue] = []
                for update in updates { list.append(try await wording.update(update)) }
                return .list(list)
            }
            guard calls == call else { break }
            // A negative offset must not drop what arrives meanwhile.
            offset = 0
            let wait: Task<Void, any Error> = Task {
                _ = try await withTimeout(end - .now) { try await BotUpdates.waitForOne(of: client) }
            }
            waiting = wait
            _ = await wait.result
        }
        throw BotRefusal(.conflict, "another getUpdates has ended this one: run only one instance of the bot")
    }

    private func allowedUpdates(_ given: [String]?) async throws -> [String] {
        let client: RoostClient = wording.chats.client
        let stored: [String]? = try await BotRecords.value([String].self, named: BotPolling.allowedName, of: client)
        if let given, given != stored { try await BotRecords.set(given, named: BotPolling.allowedName, of: client) }
        return given ?? stored ?? []
    }
}
