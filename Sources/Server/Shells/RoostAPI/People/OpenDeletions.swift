import RoostCore
import RoostRegisters

/// The deletions of accounts that have begun at this region's nodes. The list spares a search through all accounts.
package struct OpenDeletions: ClusterRecord {
    package static let kind: StoredKind = .deletions
    /// So many of the longest names fit into a register.
    private static let countMax: Int = 800

    /// A random number for each name. It changes whenever a request or a node takes the deletion up.
    package private(set) var turns: [String: UInt32] = [:]

    package init() {}

    /// Sets a name's turn, or removes the name. Returns false if its turn is not the `expected` one, if the list is
    /// full, or if its owners do not answer.
    @discardableResult
    static func set(
        _ turn: UInt32?, of name: UserName, expected: UInt32? = nil, in registers: any RegisterService
    ) async -> Bool {
        do {
            let stored: OpenDeletions? = try await registers.update(OpenDeletions.self) { record in
                var list: OpenDeletions = record ?? OpenDeletions()
                guard expected == nil || list.turns[name.text] == expected else { return }
                list.turns[name.text] = turn
                if list.turns.count <= countMax { record = list.turns.isEmpty ? nil : list }
            }
            return stored?.turns[name.text] == turn
        } catch {
            return false
        }
    }
}
