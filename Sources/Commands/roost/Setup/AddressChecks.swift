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

    func run() async -> [Finding] {
        let scheme: String = settings.publicURL.hasPrefix("https://") ? "https" : "http"
        let targets: [(key: String, host: String?, address: String)] = [
            ("public-url", settings.publicHost, HostPort.join(settings.publicHost, settings.publicPort)),
            ("client-advertise", HostPort.split(settings.clientAdvertise)?.host, settings.clientAdvertise),
        ]
        var (urls, seen): ([(key: String, url: String)], Set<String>) = ([], [])
        for (key, host, address) in targets where settings.given[key] != nil && seen.insert(address).inserted {
            // A host often cannot reach its own public name, and a client cannot use another name server.
            let isTried: Bool = host.flatMap { IPAddress($0) } != nil || !settings.servesHTTPS && names.server == nil
            if isTried { urls.append((key, "\(scheme)://\(address)")) }
        }
        guard !urls.isEmpty else { return [] }
        var findings: [Finding] = []
        do {
            // After a restore, the ring has another id than the one that clients know.
            guard let cluster = try await readiness(of: try await node.find().access.resources).cluster else {
                return []
            }
            for (key, url) in urls { findings.append(try await follow(key, to: url, for: cluster)) }
        } catch {
            let keys: [String] = urls.dropFirst(findings.count).map(\.key)
            findings.append(Finding(.warning, "address", "Not checked: \(NameList.text(keys)). \(error)"))
        }
        return findings
    }

    private func follow(_ key: String, to url: String, for cluster: String) async throws -> Finding {
        guard let flaw = await flaw(of: try NodeAddress(url), for: cluster) else {
            return Finding(.ok, "address", "\(url) leads to this cluster")
        }
        let advice: String = "Correct it or the proxy, or try it from another host."
        return Finding(.warning, "address", "\(key) leads to \(url): \(flaw). \(advice)")
    }

    private func readiness(of resources: NodeResources) async throws -> Readiness {
        try JSONDecoder().decode(Readiness.self, from: Data(try await resources.request(.GET, "/readyz").body))
    }

    private func flaw(of address: NodeAddress, for cluster: String) async -> String? {
        var resources: NodeResources = NodeResources(address)
        resources.answerSeconds = 5
        do {
            let found: Readiness = try await readiness(of: resources)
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
