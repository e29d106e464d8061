import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostRing

/// Changes of the ring, which throw what an operator should read.
extension NodeControl {
    /// Creates a cluster from the waiting nodes.
    @discardableResult
    func createCluster(_ body: InitRequest, restoration: Restoration? = nil) async throws(Denial) -> EpochRecord {
        guard (1...Limits.membersMax).contains(body.expect) else {
            throw .badAdminRequest("expect must be 1 to \(Limits.membersMax)")
        }
        let slots = body.slots ?? SlotCount.standard.value
        guard let slotCount = SlotCount(slots) else {
            throw .badAdminRequest(
                "slots must be a power of two from \(SlotCount.least) to \(SlotCount.most), not \(slots)")
        }
        let wait = body.waitS ?? InitRequest.waitSecondsMax
        guard (0...InitRequest.waitSecondsMax).contains(wait) else {
            throw .badAdminRequest("waitS must be 0 to \(InitRequest.waitSecondsMax)")
        }
        let answer: InitAnswer = await initialize(
            expected: body.expect, slotCount: slotCount, restoration: restoration, timeout: .seconds(UInt64(wait)))
        switch answer {
        case .made(let record):
            return record
        case .exists(let cluster, let epoch):
            throw Denial(.conflict, "HAS_RING", "this node is already in cluster \(cluster), at epoch \(epoch)")
        case .busy:
            throw Denial(.conflict, "INIT_UNDER_WAY", "another init is already running on this node")
        case .tooFewNodes(let found, let expected):
            throw Denial(
                .unavailable, "TOO_FEW_NODES",
                "found \(found) of \(expected) nodes: start the others with seeds that lead to this one")
        case .impossible(let error):
            throw Denial(.conflict, "IMPOSSIBLE", "these nodes cannot form a ring: \(error)")
        }
    }

    @discardableResult
    func decide(_ request: RingRequest) async throws(Denial) -> RingChangedAnswer {
        let answer: RingChangeAnswer
        do throws(RingRequestError) {
            answer = try await change(request)
        } catch {
            throw Denial(error)
        }
        switch answer {
        case .made(let record): return RingChangedAnswer(epoch: record.number)
        case .refused(let error): throw Denial(error)
        case .noRing: throw .noRing
        case .busy:
            throw Denial(
                .tooMany, "TOO_MANY_CHANGES",
                "too many changes are waiting on this node: retry in a few seconds")
        case .unavailable(let answered, let silent):
            throw Denial.retry("the change was not made: \(await voters(answered, silent))")
        case .outcomeUnknown(let answered, let silent):
            throw Denial(
                .unavailable, "OUTCOME_UNKNOWN",
                "the change may still be made, so check the ring before you retry: \(await voters(answered, silent))")
        }
    }

    /// Names the voters that answered and those that did not.
    private func voters(_ answered: [NodeID], _ silent: [NodeID]) async -> String {
        guard !silent.isEmpty else { return "all voters answered, but too slowly: check the load and the disks" }
        let members = await read { $0.members }
        func names(_ nodes: [NodeID]) -> String {
            nodes.isEmpty
                ? "none"
                : nodes.map { node in
                    members.first { $0.description.id == node }?.description.name ?? node.description
                }.sorted().joined(separator: ", ")
        }
        return "voters that answered: \(names(answered)); voters that did not: \(names(silent))"
    }
}
