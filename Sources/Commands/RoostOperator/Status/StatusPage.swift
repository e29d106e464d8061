/// The state of the cluster for an operator who was just woken up: a table of nodes, the effect on users, and what to
/// do.
public struct StatusPage: Equatable, Sendable {
    /// Every node known to gossip.
    public var nodes: [NodeReport]
    /// The slots and their owners; `nil` while there is no ring.
    public var ring: RingReport?
    /// The progress of a move; `nil` if unknown.
    public var progress: MoveProgress?
    /// The options that make suggested commands ask the same node: empty, or ` --node NAME`.
    public var suffix: String
    /// The losses that nobody has accepted, or the loss of the ring, in words.
    public var lossLines: [String] = []
    /// That another generation of the cluster runs, in words. Advice about single nodes would then mislead.
    public var generationLines: [String] = []

    /// Creates a page.
    public init(nodes: [NodeReport], ring: RingReport?, progress: MoveProgress?, suffix: String = "") {
        self.nodes = nodes
        self.ring = ring
        self.progress = progress
        self.suffix = suffix
    }

    /// The page as text.
    public var lines: [String] { table.lines + [""] + advice + sizeLines + keyLines }

    /// Whether every slot can serve its users.
    public var hasMajorities: Bool { ring.map { missedOwners($0).isEmpty } ?? false }

    /// Whether every slot has all its copies, nothing is lost, and no disk, memory or clock needs an operator.
    public var isHealthy: Bool {
        guard let ring, slotLines(ring).isEmpty, lossLines.isEmpty, generationLines.isEmpty else { return false }
        return !nodes.contains {
            $0.diskFull || $0.memoryFull == true || $0.state == "cutOff" || ($0.clockAheadMs ?? 0) != 0
                || ($0.slotsQuarantined ?? 0) > 0
        }
    }

    /// Whether a member is away or has no ring. The cluster can be healthy all the same, if that one has no slots yet.
    public var lacksMember: Bool { (absent + names(in: ["waiting"])).contains { ring?.members.contains($0) == true } }

    private var absent: [String] { names(in: ["unreachable", "stopped"]) }

    /// The risk of this cluster's size.
    public var sizeLines: [String] { StatusPage.sizeLines(members: ring?.members.count ?? 0) }

    /// The risk of a cluster with fewer than three members.
    public static func sizeLines(members: Int) -> [String] {
        switch members {
        case 1: ["One member holds the only copy of all data. With three, any one may fail."]
        case 2: ["The cluster has two members, and stops if either fails. Add a third."]
        default: []
        }
    }

    private var table: TextTable {
        TextTable(
            [
                "NAME", "STATE", "STANDING", "ZONE", "EPOCH", "SLOTS", "SESSIONS", "PENDING", "LOG", "MEDIA",
                "CLIENTS AT", "PEERS AT",
            ],
            nodes.map { node in
                [
                    node.name, node.state, standing(of: node), node.zone, "\(node.epoch)", "\(node.slots)",
                    "\(node.sessions)", "\(node.pendingMessages)", ByteCount.text(node.logBytes),
                    ByteCount.text(node.mediaBytes ?? 0), node.clientAddress, node.address,
                ]
            })
    }

    /// Whether a node only has a member's name, as after a start with an empty directory. Nodes derive the standing
    /// from the id, while the ring's report has only names.
    private func isNamesake(_ node: NodeReport) -> Bool {
        node.standing == nil && nodes.contains { $0.name == node.name && $0.standing != nil }
    }

    private func standing(of node: NodeReport) -> String {
        if isNamesake(node) { return "-" }
        if let known = progress?.nodes.first(where: { $0.node == node.name })?.standing ?? node.standing {
            return known
        }
        return ring?.members.contains(node.name) == true ? "member" : "-"
    }

    /// What the state means and what to do, the worst problem first.
    public var advice: [String] {
        guard let ring else { return lossLines.isEmpty ? adviceWithoutRing : lossLines }
        guard generationLines.isEmpty else { return generationLines + lossLines }
        let lines = slotLines(ring) + lossLines + nodeLines(ring) + moveLines
        guard lines.isEmpty else { return lines }
        let copies: String =
            switch ring.slots.map(\.count).min() {
            case 1: "work, but have only one copy"
            case 2: "work, but have only two copies"
            default: "have all their copies"
            }
        return ["All \(ring.slots.count) slots \(copies)."]
    }

    /// Advice when the node that was asked has no ring: it is alone, among other waiting nodes, or beside a cluster.
    private var adviceWithoutRing: [String] {
        guard let member = nodes.first(where: { $0.epoch > 0 }) else {
            return [
                "There is no cluster yet. If all nodes above are yours, create it: roost init --expect \(nodes.count)\(suffix)",
                "  To join an existing cluster instead: start this node with members as its --seeds, then run on a member: roost add NAME",
                "  To bring back a lost cluster instead: roost restore DIR --expect \(nodes.count)\(suffix)",
            ]
        }
        return nodes.filter { $0.state == "waiting" }.map {
            "\($0.name) waits and is not in the cluster. To add it, run on the machine of \(member.name): roost add \($0.name) --node \(member.name)"
        }
    }

    private func names(in states: [String]) -> [String] {
        nodes.filter { states.contains($0.state) && !isNamesake($0) }.map(\.name)
    }

    /// The absent owners of slots without a majority. Only their return or an accepted loss helps.
    private func missedOwners(_ ring: RingReport) -> Set<String> {
        let serving = Set(names(in: ["serving", "draining", "cutOff"]))
        return Set(ring.slots.filter { $0.count(where: serving.contains) * 2 <= $0.count }.joined())
            .subtracting(serving)
    }

    private func slotLines(_ ring: RingReport) -> [String] {
        let serving = Set(names(in: ["serving", "draining", "cutOff"]))
        let lacking = ring.slots.filter { owners in !owners.allSatisfy(serving.contains) }
        let stopped = lacking.filter { owners in owners.count(where: serving.contains) < owners.count / 2 + 1 }
        var lines: [String] = []
        if !stopped.isEmpty {
            let away = missedOwners(ring).sorted()
            lines += [
                "\(stopped.count) of \(ring.slots.count) slots have no majority: their users cannot log in or receive messages.",
                "  Start \(NameList.text(away)) again with the same data directories. Each node that returns helps.",
                "  Only if disks are lost for good: name exactly those nodes, and accept that data only they had is lost:",
                "  roost forget NODE… --accept-loss\(suffix)",
                "  Forget no node that runs. Check the network, each advertise, and that all have the same cluster key.",
            ]
        }
        let thin = lacking.count - stopped.count
        if thin > 0 {
            lines.append("\(thin) slots lack a copy. They work, but stop if one more of their owners fails.")
        }
        return lines
    }

    private func nodeLines(_ ring: RingReport) -> [String] {
        let missed: Set<String> = missedOwners(ring)
        let waiting: [String] = names(in: ["waiting"]).filter { !ring.members.contains($0) }
        return nodes.flatMap { node -> [String] in
            let canBeForgotten: Bool = !missed.contains(node.name) && standing(of: node) != "leaving"
            let isMember = ring.members.contains(node.name) && !isNamesake(node)
            var lines: [String] = []
            switch node.state {
            case "waiting" where isMember:
                lines.append(
                    "\(node.name) is a member but has no ring yet: it is fetching it, or cannot reach the other nodes.")
            case "waiting" where isNamesake(node):
                lines += [
                    "The node at \(node.address) is called \(node.name), but does not have the data of that member.",
                    "  Start it with the member's data directory, or with another --name.",
                ]
                if absent.contains(node.name), canBeForgotten {
                    lines.append("  If that data is lost for good: roost replace \(node.name) \(node.name)\(suffix)")
                }
            case "waiting" where waiting.count > 1:
                guard node.name == waiting.first else { break }
                lines.append(
                    "\(NameList.text(waiting)) wait. To add them: roost add \(waiting.joined(separator: " "))\(suffix)")
            case "waiting":
                lines.append("\(node.name) waits. To add it: roost add \(node.name)\(suffix)")
            case "unreachable" where isMember && !canBeForgotten:
                lines.append("\(node.name) does not answer.")
            case "stopped" where isMember && !canBeForgotten:
                lines.append("\(node.name) was stopped.")
            case "unreachable" where isMember:
                lines += [
                    "\(node.name) does not answer. Start it again with the same data directory, or run doctor there.",
                    "  If its disk is lost for good: roost forget \(node.name)\(suffix)",
                    "  If its disk is lost and a new node is waiting: roost replace \(node.name) NEW\(suffix)",
                ]
            case "cutOff":
                lines.append(
                    "\(node.name) has too few links to or from other nodes, and refuses clients. "
                        + "Check those nodes, the network and its advertise.")
            case "stopped" where isMember:
                lines += [
                    "\(node.name) was stopped. Start it again with the same data directory.",
                    "  If it will not come back: roost forget \(node.name)\(suffix)",
                ]
            default: break
            }
            if let count = node.slotsQuarantined, count > 0 {
                lines.append(
                    "\(node.name) found damage in its log and is restoring \(count) slots from the other owners. Check its disk."
                )
            }
            if let ahead = node.clockAheadMs, ahead != 0 {
                lines.append(
                    "The clock of \(node.name) is \(abs(ahead) / 1000) s \(ahead > 0 ? "ahead of" : "behind") most other nodes. Set it, and run NTP."
                )
            }
            if node.memoryFull == true {
                lines += [
                    "The memory of \(node.name) is nearly full, so new accounts are refused.",
                    "  Give it more memory, raise --memory-limit or lower --cached-accounts, and restart it.",
                ]
            }
            if node.diskFull {
                lines.append(
                    "\(node.name) has too little disk space and refuses new messages. Free some space, or add a node."
                )
            }
            return lines
        }
    }

    private var moveLines: [String] {
        guard let progress, !progress.isAtRest else { return [] }
        var view = MoveView()
        view.note(progress, atSeconds: 0)
        let who = progress.comingAndGoing
        var lines = ["\(who.isEmpty ? "Slots are moving" : who): \(view.line())"]
        if progress.isPaused {
            lines.append("  To continue: roost rebalance resume\(suffix)")
        } else {
            lines.append("  To watch: roost rebalance\(suffix); to pause: roost rebalance pause\(suffix)")
        }
        for node in progress.nodes where node.arriving > 0 && absent.contains(node.node) {
            lines.append(
                "  \(node.arriving) slots are moving to \(node.node), which does not answer. Start it, or run: roost forget \(node.node)\(suffix)"
            )
        }
        return lines
    }
}
