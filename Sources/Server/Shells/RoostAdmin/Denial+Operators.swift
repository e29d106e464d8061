import RoostAPI
import RoostControl
import RoostRing

/// The denials that the operators' features share, and those of the ring.
extension Denial {
    package static func badAdminRequest(_ text: String) -> Denial { Denial(.invalid, "BAD_REQUEST", text) }

    package static let noRing = Denial(
        .missing, "NO_RING", "this node has no ring yet: run roost init, or add it to a cluster with roost add")

    package static let accountUnavailable = retry(
        "this node cannot reach the account: retry, or check the nodes with roost status")

    static let deletionUnfinished: Denial = retry(
        "the deletion is not finished, but the account may be closed already. A node or a region does not answer: "
            + "find it with roost status, then delete again")

    init(_ error: RingRequestError) {
        self =
            switch error {
            case .noRing: .noRing
            case .unknownNode(let name):
                Denial(.missing, "NO_SUCH_NODE", "this node does not know a node called \(name)")
            case .notAMember(let name):
                Denial(.conflict, "NOT_A_MEMBER", "\(name) is not a member of the cluster")
            case .alreadyMember(let name): Denial(.conflict, "ALREADY_MEMBER", "\(name) is already a member")
            case .isDead(let name):
                Denial(
                    .conflict, "NODE_DEAD",
                    "\(name) does not answer: start it, or forget it if it is a member and will not come back")
            case .isAlive(let name):
                Denial(
                    .conflict, "NODE_ALIVE",
                    "\(name) is alive: remove it instead. If it has just died, wait a few seconds and retry")
            case .otherCluster(let name, let cluster):
                Denial(.conflict, "OTHER_CLUSTER", "\(name) belongs to cluster \(cluster)")
            case .unsupportedVersion(let name, let version):
                Denial(
                    .conflict, "UNSUPPORTED_VERSION",
                    "\(name) does not support version \(version): restart it with a release that does")
            case .wasRemoved(let name):
                Denial(.conflict, "WAS_REMOVED", "\(name) was removed earlier: start it with an empty data directory")
            }
    }

    init(_ error: RingChangeError) {
        self =
            switch error {
            case .alreadyMember(let name): Denial(.conflict, "ALREADY_MEMBER", "\(name) is already a member")
            case .nameTaken(let name): Denial(.conflict, "NAME_TAKEN", "another member is already called \(name)")
            case .notAMember(let node):
                Denial(.conflict, "NOT_A_MEMBER", "\(node) is not a member of the cluster")
            case .alreadyLeaving(let name): Denial(.conflict, "ALREADY_LEAVING", "\(name) is already leaving")
            case .wouldBeEmpty: Denial(.conflict, "WOULD_BE_EMPTY", "the cluster would have no member left")
            case .removedMeanwhile(let name):
                Denial(.conflict, "WAS_REMOVED", "\(name) was removed before this change was decided")
            case .nothingToAbort: Denial(.conflict, "NOTHING_TO_ABORT", "no node is joining or leaving")
            case .nothingToChange:
                Denial(.conflict, "NOTHING_TO_CHANGE", "nothing to change: the cluster is already in this state")
            case .restoredMeanwhile:
                Denial(.conflict, "OTHER_RESTORE", "another restore runs at the same time: wait for its end")
            case .regionsDiffer:
                Denial(.conflict, "REGIONS_DIFFER", "the regions have changed meanwhile: see roost region list")
            case .nothingLost:
                Denial(
                    .conflict, "NOTHING_LOST",
                    "every slot keeps a majority of its owners without these nodes: forget them without --accept-loss")
            case .tooManyIslands(let most):
                Denial(
                    .conflict, "TOO_MANY_ISLANDS",
                    "each island needs three members, in as many zones as the ring's slots have: the most possible is \(most)"
                )
            case .needsVersion(let version):
                Denial(
                    .conflict, "UNSUPPORTED_VERSION", "this needs cluster version \(version): see roost upgrade status")
            case .invalid(let error):
                Denial(.conflict, "IMPOSSIBLE", "the new ring would be invalid: \(error)")
            }
    }
}
