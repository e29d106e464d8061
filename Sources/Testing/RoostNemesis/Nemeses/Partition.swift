/// Drops the packets from some nodes to some others.
struct Partition: Nemesis {
    enum Shape: String, CaseIterable {
        case oneWay = "one way between two nodes"
        case bothWays = "both ways between two nodes"
        case alone = "one node from all others"
        case deaf = "one node that receives nothing"
        case flapping = "flapping between two nodes"
    }

    let shape: Shape

    var name: String { "partition, \(shape.rawValue)" }

    func obstacle(in cluster: Cluster) -> String? {
        cluster.network == nil ? "no network namespaces" : nil
    }

    mutating func inject(_ context: NemesisContext) async throws -> String {
        guard let network = context.cluster.network else { return "" }
        let (first, second) = context.randomPair()
        let others = context.cluster.nodes.filter { $0 !== first }
        switch shape {
        case .oneWay: try await network.cut(from: first.number, to: second.number)
        case .bothWays:
            try await network.cut(from: first.number, to: second.number)
            try await network.cut(from: second.number, to: first.number)
        case .alone:
            for other in others {
                try await network.cut(from: first.number, to: other.number)
                try await network.cut(from: other.number, to: first.number)
            }
        case .deaf: for other in others { try await network.cut(from: other.number, to: first.number) }
        case .flapping:
            for _ in 0..<(context.isBrief ? 2 : 6) {
                try await network.cut(from: first.number, to: second.number)
                try await network.cut(from: second.number, to: first.number)
                try await context.last(0.3...2)
                try await network.healAll()
                try await context.last(0.3...2)
            }
            return "\(first.name), \(second.name)"
        }
        try await context.last(3...20)
        return shape == .oneWay || shape == .bothWays ? "\(first.name), \(second.name)" : first.name
    }

    mutating func heal(_ context: NemesisContext) async throws {
        try await context.cluster.network?.healAll()
    }
}
