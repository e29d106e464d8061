import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostOperator
import RoostSettings
import RoostTransport

/// Follows the settings that send people to the cluster, as a client on this host would.
struct AddressChecks {
    private struct Readiness: Decodable {
        let cluster: String?
        let regions: [String]?
    }

    let settings: NodeSettings
    let names: NameLookup
    let cluster: String

    func run() async -> [Finding] {
        let scheme: String = settings.publicURL.hasPrefix("https://") ? "https" : "http"
        let targets: [(key: String, host: String?, address: String)] = [
            ("public-url", settings.publicHost, HostPort.join(settings.publicHost, settings.publicPort)),
            ("client-advertise", HostPort.split(settings.clientAdvertise)?.host, settings.clientAdvertise),
        ]
        var (findings, seen): ([Finding], Set<String>) = ([], [])
        for (key, host, address) in targets where settings.given[key] != nil && seen.insert(address).inserted {
            // A host often cannot reach its own public name, and a client cannot use another name server.
            let isTried: Bool = host.flatMap { IPAddress($0) } != nil || !settings.servesHTTPS && names.server == nil
            if isTried { findings += await follow(key, to: "\(scheme)://\(address)") }
        }
        return findings
    }

    private func follow(_ key: String, to url: String) async -> [Finding] {
        do {
            guard let flaw = await flaw(of: try NodeAddress(url)) else {
                return [Finding(.ok, "address", "\(url) leads to this cluster")]
            }
            let advice: String = "Correct it or the proxy, or try it from another host."
            return [Finding(.warning, "address", "\(key) leads to \(url): \(flaw). \(advice)")]
        } catch {
            return [Finding(.warning, "address", "Not checked: \(key). \(error)")]
        }
    }

    private func flaw(of address: NodeAddress) async -> String? {
        var resources: NodeResources = NodeResources(address)
        resources.answerSeconds = 5
        do {
            let answer: HTTPAnswer = try await resources.request(.GET, "/readyz")
            let found: Readiness = try JSONDecoder().decode(Readiness.self, from: Data(answer.body))
            guard found.cluster == cluster || found.regions?.contains(cluster) == true else {
                return "no node of this cluster answers there"
            }
            // The admin port has `/readyz` too.
            _ = try await resources.get("/v1/clusters")
            return nil
        } catch ClientError.refused(_, let status, let code, _) {
            // An older node lacks that route, and a closed cluster serves none.
            return code == "NOT_FOUND" || status == 503 ? nil : "it is no client port"
        } catch ClientError.unreachable(_, let reason) {
            return reason
        } catch {
            return "no client port of Roost answers there"
        }
    }
}
