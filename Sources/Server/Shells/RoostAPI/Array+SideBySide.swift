extension Array where Element: Sendable {
    /// Like `map`, with `width` elements in progress at a time. The first error ends it.
    func mapSideBySide<Value: Sendable>(
        width: Int = 16, _ work: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: (Int, Value).self) { tasks in
            var results: [(Int, Value)] = []
            for (index, element) in enumerated() {
                if index >= width, let result = try await tasks.next() { results.append(result) }
                tasks.addTask { (index, try await work(element)) }
            }
            while let result = try await tasks.next() { results.append(result) }
            return results.sorted { $0.0 < $1.0 }.map { $0.1 }
        }
    }
}
