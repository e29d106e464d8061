import Foundation
import NIOHTTP1
import RoostConnection

extension DeviceDirectory {
    private struct Readiness: Decodable {
        let regions: [String]?
        let formerRegions: [String]?
    }

    /// The known directory of another region of the same service, or else this one. So a traveller keeps the device.
    func orOfOtherRegion(among known: [DeviceDirectory]) async -> DeviceDirectory {
        guard !wasLoggedIn, !known.isEmpty else { return self }
        for node in nodes {
            do {
                let answer = try await NodeResources(try NodeAddress(node)).request(.GET, "/readyz")
                let ready: Readiness = try JSONDecoder().decode(Readiness.self, from: Data(answer.body))
                let regions: [String] = (ready.regions ?? []) + (ready.formerRegions ?? [])
                let names: [String] = regions.map { "\(user)@\($0)" }
                let found: [DeviceDirectory] = names.flatMap { name in
                    known.filter { $0.url.lastPathComponent == name }
                }
                return DeviceDirectory(url: found.first?.url ?? url, user: user, nodes: nodes)
            } catch {
                continue
            }
        }
        return self
    }
}
