import RoostAdmin
import RoostConnection
import RoostOverview

/// What a command adds about the other regions. It goes to standard error, so that JSON and CSV stay whole.
struct RegionRemarks {
    let node: NodeOption

    /// Says that the answer leaves out the other regions, if there are any.
    func printScope() async {
        if let scope = await scope() { Output.warning(scope) }
    }

    func scope() async -> String? {
        do {
            // The overview asks every node.
            guard try await !node.get("/admin/v1/regions?ask=false", as: RegionsAnswer.self).regions.isEmpty else {
                return nil
            }
            return try await Overview.fetch(from: node).regionScope
        } catch {
            // The command's own request reports a node that fails. A release without these resources has no regions.
            return nil
        }
    }

    /// Names the regions that admit more people than others, or cannot be asked.
    func printSignUp() async {
        do {
            Self.print(try await node.get("/admin/v1/sign-up/regions", as: SignUpComparison.self))
        } catch ClientError.refused(_, status: 404, _, _) {
            if await scope() != nil { Self.print(nil) }
        } catch {
            Output.warning("Warning: Not checked: who may sign up in other regions. \(error)")
        }
    }

    /// Names the regions that are not known to support a cluster version.
    func printOlder(than version: Int) async {
        do {
            for region in try await node.get("/admin/v1/regions", as: RegionsAnswer.self).regions
            where !region.own && !region.retired && region.highestVersion ?? 0 < version {
                let verb: String = region.highestVersion == nil ? "may run" : "runs"
                Output.warning("Warning: Region \(region.name) \(verb) an older release. Upgrade all regions first.")
            }
        } catch ClientError.refused(_, status: 404, _, _) {
            // A release without this resource has no regions.
        } catch {
            Output.warning("Warning: Not checked: the releases of other regions. \(error)")
        }
    }

    /// `nil` comes from release 0.7.
    static func print(_ comparison: SignUpComparison?) {
        let older: String = "This node's release cannot ask the regions who may sign up: see `roost sign-up` in each."
        for warning in comparison?.warnings ?? [older] { Output.warning("Warning: \(warning)") }
    }
}
