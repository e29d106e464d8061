/// A target for Roost in the comparison with other servers.
struct ComparisonTarget: Sendable {
    let text: String
    /// The target value, and whether it is a minimum or a maximum.
    let wanted: Double
    let isLeast: Bool
    let seen: @Sendable (ComparisonReport) -> Double?

    static let all = [
        ComparisonTarget(text: "one node's rate against the relay's", wanted: 0.8, isLeast: true) {
            ratio($0.row(.oneNode)?.messagesPerSecond, $0.row(.relay)?.messagesPerSecond)
        },
        ComparisonTarget(text: "one node's rate against ejabberd's", wanted: 4, isLeast: true) {
            ratio($0.row(.oneNode)?.messagesPerSecond, $0.row(.ejabberd)?.messagesPerSecond)
        },
        ComparisonTarget(text: "one node's rate against Mosquitto's", wanted: 2, isLeast: true) {
            ratio($0.row(.oneNode)?.messagesPerSecond, $0.row(.mosquitto)?.messagesPerSecond)
        },
        ComparisonTarget(text: "three nodes' rate against ejabberd's", wanted: 1.5, isLeast: true) {
            ratio($0.row(.threeNodes)?.messagesPerSecond, $0.row(.ejabberd)?.messagesPerSecond)
        },
        ComparisonTarget(text: "one in flight, one node's rate against Mosquitto's", wanted: 1, isLeast: true) {
            ratio($0.rateWithOneInFlight(.oneNode), $0.rateWithOneInFlight(.mosquitto))
        },
        ComparisonTarget(text: "one in flight, three nodes' rate against ejabberd's", wanted: 1.3, isLeast: true) {
            ratio($0.rateWithOneInFlight(.threeNodes), $0.rateWithOneInFlight(.ejabberd))
        },
        ComparisonTarget(text: "one node, KB of memory an idle socket", wanted: 6, isLeast: false) {
            $0.row(.oneNode)?.idleBytesPerSocket.map { $0.median / 1000 }
        },
    ]

    /// The line for the report; `nil` if the figure was not measured.
    func line(_ report: ComparisonReport) -> String? {
        guard let value = seen(report) else { return nil }
        let isReached = isLeast ? value >= wanted : value <= wanted
        return "\(isReached ? "reached" : "missed ")  \(text): \(decimal(value, 2)), wanted "
            + "\(isLeast ? "at least" : "at most") \(decimal(wanted, 2))"
    }

    private static func ratio(
        _ value: ComparisonReport.Spread?, _ base: ComparisonReport.Spread?
    ) -> Double? {
        guard let value, let base, base.median > 0 else { return nil }
        return value.median / base.median
    }
}
