import Foundation

/// The attackers' actions and the nodes' answers, for each attack.
package struct HostileReport: Codable, Sendable {
    /// The counts of one attack.
    package struct Tally: Codable, Sendable {
        /// The number of requests, frames or connections, depending on the attack.
        package var actions = 0
        package var attackers = 0
        /// The number of answers by code: an HTTP status, a protocol error code, or the end of a connection.
        package var answers: [String: Int] = [:]

        mutating func add(_ other: Tally) {
            actions += other.actions
            attackers += other.attackers
            answers.merge(other.answers, uniquingKeysWith: +)
        }
    }

    package var attacks: [String: Tally] = [:]

    package var actions: Int { attacks.values.reduce(0) { $0 + $1.actions } }

    /// The report as text, with a line for each attack.
    package var text: String {
        let width = attacks.keys.map(\.count).max() ?? 0
        return attacks.sorted { $0.key < $1.key }.map { name, tally in
            let answers = tally.answers.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(6)
                .map { "\($0.key) \($0.value)" }
            return name.padding(toLength: width + 2, withPad: " ", startingAt: 0)
                + "\(tally.attackers) × \(tally.actions) actions: "
                + (answers.isEmpty ? "no answer" : answers.joined(separator: ", "))
        }.joined(separator: "\n")
    }
}
