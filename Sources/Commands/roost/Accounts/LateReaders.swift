import Foundation
import RoostAPI
import RoostAdmin
import RoostConnection
import RoostOperator

/// The members of a person's groups who have no device. Only that person's devices can give them what was written.
struct LateReaders: Sendable {
    /// The check must not hold up a command for long.
    private static let namesMax: Int = 200

    let name: String
    let node: NodeOption

    /// A failure of the check does not fail the command.
    func warn() async {
        do {
            let late: [String] = try await withTimeout(.seconds(10)) { try await find() } ?? []
            guard !late.isEmpty else { return }
            Output.warning(
                "These members of \(name)'s groups have no device yet: \(late.joined(separator: ", ")). They can read "
                    + "what \(name) wrote there only if they log in while a device of \(name) can connect.")
        } catch {
            return
        }
    }

    private func find() async throws -> [String] {
        let resources: NodeResources = try await node.find().access.resources
        func get<Answer: Decodable>(_ path: String) async throws -> Answer {
            try JSONDecoder().decode(Answer.self, from: Data(try await resources.get("/admin/v1/\(path)")))
        }
        let page: GroupDirectory.Page = try await get("groups?member=\(name)")
        var members: Set<String> = []
        for listed in page.groups where members.count < Self.namesMax {
            let group: GroupAnswer = try await get("group?group=\(listed.group)")
            members.formUnion(group.members.map(\.user))
        }
        var late: [String] = []
        for member in members.subtracting([name]).sorted().prefix(Self.namesMax) {
            let user: UserAnswer = try await get("user?user=\(member)")
            if user.state == "active", user.devices.isEmpty { late.append(member) }
        }
        return late
    }
}
