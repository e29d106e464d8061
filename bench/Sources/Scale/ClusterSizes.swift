import ArgumentParser

/// Numbers of nodes, such as "3,6,12".
struct ClusterSizes: ExpressibleByArgument {
    let counts: [Int]

    var defaultValueDescription: String { counts.map(String.init).joined(separator: ",") }

    init(counts: [Int]) {
        self.counts = counts
    }

    init?(argument: String) {
        let parts: [Substring] = argument.split(separator: ",")
        counts = parts.compactMap { Int($0) }.filter((1...50).contains)
        guard !counts.isEmpty, counts.count == parts.count else { return nil }
    }
}
