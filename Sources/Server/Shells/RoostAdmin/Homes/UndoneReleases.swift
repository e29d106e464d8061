import NIOCore
import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostTransport

/// Names whose former holder a restore has brought back. A file knows its uploader only by name, so that person could
/// delete the files of a later holder.
package struct UndoneReleases: Codable, Sendable {
    /// Asks a node to protect the uploads on its own disk.
    package static let protectFiles: Topic<UndoneReleases, Void> = Topic(
        "protect-files", .json, .emptyObject, timeout: .seconds(60))

    /// The time of each name's release.
    package let times: [String: WallTime]

    /// Call it while this region still has its notes of the releases. A node that is away learns it from the others.
    static func protectFiles(of formers: [NameHolders.Former], _ names: NameHolders, in control: any NodeControl)
        async throws
    {
        let times: [String: WallTime] = try await names.undoneReleases(among: formers)
        guard !times.isEmpty else { return }
        let calls: RegionCalls = control.regionCalls
        let nodes: [MemberDescription] = await control.read { $0.members.filter(\.status.isPresent).map(\.description) }
        for node in nodes {
            do {
                try await calls.ask(node: node.address, of: calls.own, protectFiles, UndoneReleases(times: times))
            } catch let refusal as Denial where RegionCalls.isUnknownToOldRelease(refusal) {
                continue
            } catch is RegionCallFailure {
                throw Denial.retry("node \(node.name) does not answer about its files: check it with roost status")
            }
        }
    }
}
