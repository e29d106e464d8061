import RoostCore

/// One node of the overview. Fields that `GET /admin/v1/status` has too mean the same here.
package struct OverviewNode: Codable, Sendable {
    /// What is known about a node that is away.
    package enum Absence: String, Codable, CaseIterable, Sendable {
        /// It has said goodbye.
        case stopped
        /// Its host answers, but nothing listens on its port.
        case refused
        /// Its port takes connections, but the process says nothing.
        case hanging
        /// Its host does not answer. A dead host and a partition look the same from here.
        case noRoute
        /// Another node still reaches it.
        case partition
        case unknown
    }

    package let name: String
    package let id: String
    /// Also `drained`, for a node that serves its slots but takes no clients.
    package var state: String = "serving"
    package var standing: String?
    /// That of its worst problem.
    package var severity = Severity.ok
    package var answers: Bool = true
    /// `nil` also for a node that is linked, and only answers late.
    package var absence: Absence?
    /// Since when it is in this state.
    package var sinceMs: WallTime = 0
    package var release: String?
    package var zone: String = ""
    package var address: String = ""
    package var boot: BootCounter = 0
    package var epoch: Epoch = 0
    package var slots: Int = 0
    package var sessions: Int = 0
    package var pendingMessages: Int = 0
    package var logBytes: Int = 0
    package var mediaBytes: Int = 0
    package var diskFull: Bool = false
    package var memoryFull: Bool = false
    package var clockAheadMs: Int64 = 0
    package var slotsQuarantined: Int = 0
    package var accounts: Int?
    package var memoryBytes: Int?
    package var memoryLimitBytes: Int?
    package var safeToStop: Bool = true
    package var stopReason: String = "it owns no slot"
    /// `nil` if it is silent, or has an older release.
    package var figures: NodeFigures?

    package init(name: String, id: String) {
        (self.name, self.id) = (name, id)
    }

    package var isMember: Bool { standing != nil && standing != "removed" }

    /// The log is read every day. A reading that is over a week old means that the later ones do not end.
    package func hasReadDisks(at now: WallTime) -> Bool {
        guard let log = figures?.logCheckedAtMs, figures?.mediaCheckedAtMs != nil else { return false }
        return now.since(log) < .days(7) && figures?.readFailure == nil
    }

    /// Those of `nodes` that answer the node that asks, and that this one does not reach.
    func unreached(among nodes: [OverviewNode]) -> [OverviewNode] {
        guard let names = figures?.unreached, !names.isEmpty else { return [] }
        return nodes.filter { $0.answers && names.contains($0.name) }
    }

    var hasHangingDisk: Bool { figures?.diskWaitMs ?? 0 > 5000 }

    /// The address without its port.
    var host: String {
        String(address[..<(address.lastIndex(of: ":") ?? address.endIndex)]).filter { $0 != "[" && $0 != "]" }
    }
}
