/// A key or token that is fetched again when its time is over. Callers that come meanwhile share one fetch.
actor Expiring<Value: Sendable> {
    typealias Entry = (value: Value, untilSeconds: UInt64)

    private var entry: Entry?
    private var fetching: Task<Entry, any Error>?

    func value(atSeconds now: UInt64, fetch: @escaping @Sendable () async throws -> Entry) async throws -> Value {
        if let entry, now < entry.untilSeconds { return entry.value }
        if let fetching { return try await fetching.value.value }
        let task = Task { try await fetch() }
        fetching = task
        defer { fetching = nil }
        let fresh = try await task.value
        entry = fresh
        return fresh.value
    }

    func forget() {
        entry = nil
    }
}
