import RoostConnection
import RoostOperator

/// Lets a running node try its bucket, its login provider and its push services.
struct ServiceChecks {
    private struct Trial: Decodable {
        let service: String
        let works: Bool
        let passing: Bool?
        let text: String

        var finding: Finding {
            if works { return Finding(.ok, service, text) }
            return passing == true
                ? Finding(.warning, service, "It fails now: \(text)") : Finding(.failed, service, "It fails: \(text)")
        }
    }

    /// Longer than the three requests to a login provider that is slow for each.
    private static let answerSeconds: Int = 45

    let node: NodeOption

    func run() async -> [Finding] {
        do {
            let resources: NodeResources = try await node.find().access.resources(answerSeconds: Self.answerSeconds)
            return try await resources.get("/admin/v1/services", as: [Trial].self).map(\.finding)
        } catch ClientError.refused(_, status: 404, _, _) {
            return [Finding(.warning, "services", "Not tried: the node runs an earlier release. Restart it.")]
        } catch {
            return [Finding(.warning, "services", "Not tried: \(error)")]
        }
    }
}
