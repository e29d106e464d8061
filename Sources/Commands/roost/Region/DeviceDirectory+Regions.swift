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
    func orOfOtherRegion(among known: [DeviceDirectory]) async throws -> DeviceDirectory {
        guard !wasLoggedIn, !known.isEmpty else { return self }
        for node in nodes {
            do {
                return DeviceDirectory(url: try await directory(among: known, at: node), user: user, nodes: nodes)
            } catch  where node != nodes.last {
                continue
            }
        }
        return self
    }

    private func directory(among known: [DeviceDirectory], at node: String) async throws -> URL {
        func found(in answer: HTTPAnswer) throws -> URL? {
            let ids: [String] = try JSONDecoder().decode(Clusters.self, from: Data(answer.body)).all
            return ids.flatMap { id in known.filter { $0.url.lastPathComponent == "\(user)@\(id)" } }.first?.url
        }
        let resources: NodeResources = NodeResources(try NodeAddress(node))
        if let url = try found(in: try await resources.request(.GET, "/readyz")) { return url }
        // This list also has the regions from before a restore. Release 0.7 lacks it.
        let answer: HTTPAnswer = try await resources.request(.GET, "/v1/clusters")
        if answer.status == 404 { return url }
        guard answer.isSuccess else { throw ChatFailure("\(node) cannot list its regions: try again later") }
        return try found(in: answer) ?? url
    }
}
