import RoostCore

/// The losses of a cluster. Each node has a copy, and copies that take each other's entries become equal.
package struct LossBook: Codable, Equatable, Sendable {
    /// The version of each entry, by its key.
    package typealias Versions = [String: UInt64]

    /// Open losses need no limit of their own: a node adds to the one that it has for a cause.
    private static let acceptedMax: Int = 100

    /// The oldest first.
    package private(set) var losses: [Loss] = []

    package init() {}

    package var open: [Loss] { losses.filter(\.isOpen) }
    package var accepted: [Loss] { losses.filter { !$0.isOpen } }
    package var versions: Versions { Dictionary(losses.map { ($0.key, $0.version) }, uniquingKeysWith: max) }

    /// Adds a report to the open loss with the finder and the cause of `new`, or else to `new`. Returns that loss.
    @discardableResult
    package mutating func record(_ report: LostData, from damaged: Set<UInt32>? = [], in new: Loss) -> Loss {
        var loss: Loss = open.last { $0.nodeID == new.nodeID && $0.cause == new.cause } ?? new
        loss.add(report, from: damaged, at: new.foundAtMs)
        take(loss)
        return loss
    }

    /// Accepts the open losses with these ids, and returns them as they were.
    @discardableResult
    package mutating func accept(_ ids: [String], at time: WallTime) -> [Loss] {
        let chosen: [Loss] = open.filter { ids.contains($0.id) }
        for var loss in chosen {
            // A clock that is behind must not make it the oldest, which is dropped.
            loss.accept(at: max(time, losses.compactMap(\.acceptedAtMs).max() ?? time))
            take(loss)
        }
        return chosen
    }

    /// Takes an entry, unless the book has it in this version or a later one.
    package mutating func take(_ loss: Loss) {
        guard !losses.contains(where: { $0.key == loss.key && $0.version >= loss.version }) else { return }
        losses = losses.filter { $0.key != loss.key } + [loss]
        let history: [Loss] = accepted.sorted { ($0.acceptedAtMs ?? 0, $0.key) < ($1.acceptedAtMs ?? 0, $1.key) }
        losses = (open + history.suffix(Self.acceptedMax)).sorted { ($0.foundAtMs, $0.key) < ($1.foundAtMs, $1.key) }
    }

    /// An entry that a copy with these versions lacks: open ones first, then the one that was accepted last.
    package func news(for other: Versions) -> Loss? {
        losses.filter { loss in other[loss.key].map { $0 < loss.version } ?? true }
            .max { ($0.acceptedAtMs ?? .highest, $0.key) < ($1.acceptedAtMs ?? .highest, $1.key) }
    }
}
