import RoostCore

/// An open loss, as short as the overview needs it.
package struct LossNote: Codable, Sendable {
    package let id: String
    package let node: String
    package let foundAtMs: WallTime
    package let summary: String
    package let cause: String?
    package let isOnlyFiles: Bool
    package let mayUndoChanges: Bool
    /// Some of the users and groups that it concerns, in words; `nil` if none is known, or names are left out.
    package var whose: String?

    package init(_ loss: Loss) {
        (id, node, foundAtMs, summary) = (loss.id, loss.node, loss.foundAtMs, loss.summary)
        (cause, mayUndoChanges) = (loss.cause, loss.lost.mayUndoChanges)
        isOnlyFiles = !mayUndoChanges && loss.lost.messages.isEmpty
        let names: [String] = loss.lost.names
        whose = names.isEmpty ? nil : Words.list(names)
    }
}
