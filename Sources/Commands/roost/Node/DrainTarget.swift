import ArgumentParser
import Foundation
import RoostAdmin
import RoostConnection

/// The options of `roost node drain` and `undrain` that name a node, and the node to ask.
struct DrainTarget: ParsableArguments {
    @Argument(help: "The node's name. (default: the node of --data or --node)")
    var name: String?
    @OptionGroup var node: NodeOption

    /// The state of the named node's drain.
    func report(from asked: NodeOption) async throws -> DrainReport {
        guard name != nil || asked.data != nil || asked.node != nil else {
            throw ValidationError("Name the node, such as n2. roost status lists all of them.")
        }
        do {
            return try await asked.get("/admin/v1/drain" + (name.map(DrainTarget.query) ?? ""), as: DrainReport.self)
        } catch ClientError.refused(_, 404, let code, _) where code != "NO_SUCH_NODE" && code != "NO_RING" {
            throw Refused(
                """
                The node that was asked runs a release before 0.6, which cannot drain: just stop it, and its clients \
                move within 2 s. To drain a newer node, run this command on its host.
                """)
        }
    }

    static func query(for name: String) -> String {
        let trimmed: String = name.trimmingCharacters(in: .whitespacesAndNewlines)
        return "?node=" + (trimmed.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? "")
    }
}
