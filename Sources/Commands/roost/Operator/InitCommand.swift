import ArgumentParser
import Foundation
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator

/// `roost init`
struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Create a cluster from the waiting nodes.",
        discussion: """
            First start all nodes with the same seed list. Then run this command once, on any of them. It creates the \
            cluster and its first ring from the nodes that have found each other, and returns when they serve clients.

            The number of slots cannot change later. \(SlotCount.standard) slots keep the load of the fullest node \
            within 1 % of the mean for up to 100 nodes. For four times the nodes, use four times the slots.
            """)

    @OptionGroup var node: NodeOption
    @Option(help: "Number of nodes to wait for before creating the cluster.")
    var expect = 1
    @Option(help: "Seconds to wait for them, and for a node that is still starting.")
    var wait = 60
    @Option(help: "Number of slots: a power of two from \(SlotCount.least) to \(SlotCount.most).")
    var slots = SlotCount.standard.value
    @Flag(help: "Print the ring as JSON.")
    var json = false

    func validate() throws {
        guard SlotCount(slots) != nil else {
            throw ValidationError("--slots must be a power of two from \(SlotCount.least) to \(SlotCount.most)")
        }
    }

    func run() async throws {
        let ring = try await make()
        try await waitUntilServing(ring.members)
        if json { return try printJSON(ring) }
        print(
            "Created cluster \(ring.cluster) at epoch \(ring.epoch) with \(ring.members.count) node\(ring.members.count == 1 ? "" : "s"): \(NameList.text(ring.members))"
        )
    }

    /// Repeats the request until the nodes have found each other. Each request is short: little continues after Ctrl-C,
    /// and the command can show who is there.
    private func make() async throws -> RingAnswer {
        let end = ContinuousClock.now + .seconds(wait)
        let request = InitRequest(expect: expect, slots: slots, waitS: InitCommand.questionSeconds)
        var found: [String] = []
        while true {
            do {
                return try await node.post("/admin/v1/init", request, as: RingAnswer.self)
            } catch ClientError.refused(_, _, code: "STARTING", _) where ContinuousClock.now < end {
                try await Task.sleep(for: .milliseconds(100))
            } catch ClientError.refused(_, _, code: "TOO_FEW_NODES", _) where ContinuousClock.now < end {
                let waiting = try await node.get("/admin/v1/status", as: [NodeStatusAnswer].self)
                    .filter { $0.state == "waiting" }.map(\.name)
                guard waiting != found else { continue }
                found = waiting
                FileHandle.standardError.write(
                    Data("\(found.count) of \(expect) nodes so far: \(NameList.text(found))\n".utf8))
            }
        }
    }

    /// Waits until all members have the ring and reach each other, so that a script can use them at once.
    private func waitUntilServing(_ members: [String]) async throws {
        let end = ContinuousClock.now + InitCommand.servingTimeout
        while true {
            let nodes = try await node.get("/admin/v1/status", as: [NodeStatusAnswer].self)
            let late = members.filter { name in !nodes.contains { $0.name == name && $0.state == "serving" } }
            if late.isEmpty { return }
            guard .now < end else {
                throw Refused(
                    """
                    The cluster was created, but these nodes do not serve yet: \(NameList.text(late)). \
                    See why: roost status\(node.suffix)
                    """)
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    private static let questionSeconds = 2
    private static let servingTimeout = Duration.seconds(30)
}
