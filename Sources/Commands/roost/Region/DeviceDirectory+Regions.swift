import Foundation
import NIOHTTP1
import RoostConnection

extension DeviceDirectory {
    private struct Clusters: Decodable {
        let regions: [String]?
        let formerRegions: [String]?
        let clusters: [String]?

        var all: [String] { [regions, formerRegions, clusters].flatMap { $0 ?? [] } }
    }

    /// The known directory of another region of the same service, or else this one. So a traveller keeps the device.
    func orOfOtherRegion(among known: [DeviceDirectory]) async -> DeviceDirectory {
        guard !wasLoggedIn, !known.isEmpty else { return self }
        for node in nodes {
            do {
                // The first answers at once. The second also knows the regions from before a restore.
                for path in ["/readyz", "/v1/clusters"] {
                    let answer = try await NodeResources(try NodeAddress(node)).request(.GET, path)
                    for id in try JSONDecoder().decode(Clusters.self, from: Data(answer.body)).all {
                        if let found = known.first(where: { $0.url.lastPathComponent == "\(user)@\(id)" }) {
                            return DeviceDirectory(url: found.url, user: user, nodes: nodes)
                        }
                    }
                }
                return self
            } catch {
                continue
            }
        }
        return self
    }
}
