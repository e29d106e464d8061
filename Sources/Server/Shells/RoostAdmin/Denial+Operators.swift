import HTTPTypes
import Hummingbird
import RoostAPI
import RoostControl
import RoostRing

/// Why an operator's request fails: a code for programs and a sentence for people.
package struct AdminRefusal: Error {
    let status: HTTPResponse.Status
    let code: String
    let text: String

    package init(_ status: HTTPResponse.Status, _ code: String, _ text: String) {
        self.status = status
        self.code = code
        self.text = text
    }

    var response: Response {
        var response = Response.json(["error": ["code": code, "text": text]])
        response.status = status
        return response
    }

    package static func badRequest(_ text: String) -> AdminRefusal { AdminRefusal(.badRequest, "BAD_REQUEST", text) }

    package static let noRing = AdminRefusal(
        .notFound, "NO_RING", "this node has no ring yet: run roost init, or add it to a cluster with roost add")

    package static let accountUnavailable = retry(
        "this node cannot reach the account: retry, or check the nodes with roost status")

    init(_ error: RingRequestError) {
        self =
            switch error {
            case .noRing: .noRing
            case .unknownNode(let name):
                AdminRefusal(.notFound, "NO_SUCH_NODE", "this node does not know a node called \(name)")
            case .notAMember(let name):
                AdminRefusal(.conflict, "NOT_A_MEMBER", "\(name) is not a member of the cluster")
            case .alreadyMember(let name): AdminRefusal(.conflict, "ALREADY_MEMBER", "\(name) is already a member")
            case .isDead(let name):
                AdminRefusal(
                    .conflict, "NODE_DEAD",
                    "\(name) does not answer: start it, or forget it if it is a member and will not come back")
            case .isAlive(let name):
                AdminRefusal(
                    .conflict, "NODE_ALIVE",
                    "\(name) is alive: remove it instead. If it has just died, wait a few seconds and retry")
            case .otherCluster(let name, let cluster):
                AdminRefusal(.conflict, "OTHER_CLUSTER", "\(name) belongs to cluster \(cluster)")
            case .unsupportedVersion(let name, let version):
                AdminRefusal(
                    .conflict, "UNSUPPORTED_VERSION",
                    "\(name) does not support version \(version): restart it with a release that does")
            case .wasRemoved(let name):
                AdminRefusal(
                    .conflict, "WAS_REMOVED", "\(name) was removed earlier: start it with an empty data directory")
            }
    }

    init(_ error: RingChangeError) {
        self =
            switch error {
            case .alreadyMember(let name): AdminRefusal(.conflict, "ALREADY_MEMBER", "\(name) is already a member")
            case .nameTaken(let name): AdminRefusal(.conflict, "NAME_TAKEN", "another member is already called \(name)")
            case .notAMember(let node):
                AdminRefusal(.conflict, "NOT_A_MEMBER", "\(node) is not a member of the cluster")
            case .alreadyLeaving(let name): AdminRefusal(.conflict, "ALREADY_LEAVING", "\(name) is already leaving")
            case .wouldBeEmpty: AdminRefusal(.conflict, "WOULD_BE_EMPTY", "the cluster would have no member left")
            case .removedMeanwhile(let name):
                AdminRefusal(.conflict, "WAS_REMOVED", "\(name) was removed before this change was decided")
            case .nothingToAbort: AdminRefusal(.conflict, "NOTHING_TO_ABORT", "no node is joining or leaving")
            case .nothingToChange:
                AdminRefusal(.conflict, "NOTHING_TO_CHANGE", "nothing to change: the cluster is already in this state")
            case .restoredMeanwhile:
                AdminRefusal(.conflict, "OTHER_RESTORE", "another restore runs at the same time: wait for its end")
            case .regionsDiffer:
                AdminRefusal(.conflict, "REGIONS_DIFFER", "the regions have changed meanwhile: see roost region list")
            case .nothingLost:
                AdminRefusal(
                    .conflict, "NOTHING_LOST",
                    "every slot keeps a majority of its owners without these nodes: forget them without --accept-loss")
            case .invalid(let error):
                AdminRefusal(.conflict, "IMPOSSIBLE", "the new ring would be invalid: \(error)")
            }
    }
}

/// Answers with the refusal that a route throws.
struct RefusalMiddleware: RouterMiddleware {
    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch let refusal as AdminRefusal {
            return refusal.response
        }
    }
}
