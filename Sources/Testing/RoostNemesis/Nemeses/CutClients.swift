import RoostCore

/// Breaks the connections of a third of the clients several times, without a close frame, like phones in a tunnel.
struct CutClients: Nemesis {
    let name = "clients cut off"

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let times = context.isBrief ? 2 : 5
        for _ in 0..<times {
            try await context.workload.cut(context.users.indices.filter { _ in context.random.below(3) == 0 })
            try await context.last(0.5...2)
        }
        return "a third of them, \(times) times"
    }
}
