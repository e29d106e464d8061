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
    let node: NodeOption

    func run() async throws -> [Finding] {
        let own: HTTPAnswer = try await node.find().access.resources.request(.GET, "/readyz")
        guard let cluster = try JSONDecoder().decode(Readiness.self, from: Data(own.body)).cluster else { return [] }
        let scheme: String = settings.publicURL.hasPrefix("https://") ? "https" : "http"
        let targets: [(key: String, address: String)] = [
            ("public-url", HostPort.join(settings.publicHost, settings.publicPort)),
            ("client-advertise", settings.clientAdvertise),
        ]
        var (findings, seen): ([Finding], Set<NodeAddress>) = ([], [])
        for (key, text) in targets where settings.given[key] != nil {
            let address: NodeAddress = try NodeAddress("\(scheme)://\(text)")
            // The checks of the DNS and of the certificate cover a name that the node serves itself.
            guard IPAddress(address.host) != nil || !settings.servesHTTPS && names.server == nil,
                seen.insert(address).inserted
            else { continue }
            guard let flaw = await flaw(of: address, for: cluster) else {
                findings.append(Finding(.ok, "address", "\(address) leads to this cluster"))
                continue
            }
            let advice: String = "Correct it or the proxy, or try it from another host."
            findings.append(Finding(.warning, "address", "\(key) leads to \(address): \(flaw). \(advice)"))
        }
        return findings
    }

    private func flaw(of address: NodeAddress, for cluster: String) async -> String? {
        var resources: NodeResources = NodeResources(address)
        resources.answerSeconds = 5
        do {
            let answer: HTTPAnswer = try await resources.request(.GET, "/readyz")
            let found: Readiness = try JSONDecoder().decode(Readiness.self, from: Data(answer.body))
            guard found.cluster == cluster || found.regions?.contains(cluster) == true else {
                return "no node of this cluster answers there"
            }
            // Only the admin port lacks this route.
            let isClientPort: Bool = try await resources.request(.GET, "/v1/openapi.json").status == 200
            return isClientPort ? nil : "it is no client port"
        } catch ClientError.unreachable(_, let reason) {
            return reason
        } catch {
            return "no client port of Roost answers there"
        }
    }
}
