/// Fills the disks of some nodes to the last byte, and frees the space again.
struct FullDisk: Nemesis {
    let count: Int
    private var victims: [ClusterNode] = []

    init(nodes count: Int) {
        self.count = count
    }

    var name: String { count == 1 ? "full disk of one node" : "full disks of \(count) nodes" }

    func obstacle(in cluster: Cluster) -> String? {
        cluster.nodes.count { $0.disk != nil } < count ? "no small disks" : nil
    }

    mutating func inject(_ context: NemesisContext) async throws -> String {
        victims = Array(context.cluster.nodes.filter { $0.disk != nil }.prefix(count))
        for node in victims { try await node.disk?.fill(spare: ClusterNode.freeBytesMin / 2) }
        try await context.last(3...10)
        return victims.map(\.name).joined(separator: ", ")
    }

    mutating func heal(_ context: NemesisContext) async throws {
        for node in victims {
            try node.disk?.free()
            if !node.isRunning {
                context.violated("\(node.name) ended because its disk was full")
                try await node.launch()
            }
        }
    }
}
