import RoostAPI
import RoostAdmin
import RoostConnection
import RoostOperator

/// The members of an author's groups who have no device. Only the author's devices can give them what was written.
struct LateReaders: Sendable {
    private let authors: [String]
    private let node: NodeOption
    /// These need no request of their own.
    private let known: [ListedAccount]
    /// The check must not hold up a command for long.
    private let deadline: ContinuousClock.Instant = .now + .seconds(10)

    init(of authors: [String], node: NodeOption, known: [ListedAccount] = []) {
        (self.authors, self.node, self.known) = (authors, node, known)
    }

    /// A failure of the check does not fail the command.
    func warn() async {
        guard !authors.isEmpty else { return }
        var rest: ArraySlice<String> = authors[...]
        do {
            try await warn(ofEach: &rest)
        } catch {
            let names: String = NameList.abridged(rest)
            Output.warning("Not checked: whether the groups of \(names) have members without a device (\(error)).")
        }
    }

    private func warn(ofEach rest: inout ArraySlice<String>) async throws {
        let admin: NodeResources = try await node.find().access.resources(answerSeconds: 10)
        var lacksDevice: [String: Bool] = [:]
        for account in known { lacksDevice[account.user] = account.state == "active" && account.devices == 0 }
        while let author = rest.first {
            var members: Set<String> = []
            let page: GroupDirectory.Page? = try await find("groups?member=\(author)", at: admin)
            for listed in page?.groups ?? [] {
                let group: GroupAnswer? = try await find("group?group=\(listed.group)", at: admin)
                members.formUnion(group?.members.map(\.user) ?? [])
            }
            var late: [String] = []
            // Also after a failure.
            defer { warn(of: late, whoNeed: author) }
            for member in members.subtracting([author]).sorted() {
                if lacksDevice[member] == nil {
                    let user: UserAnswer? = try await find("user?user=\(member)", at: admin)
                    lacksDevice[member] = user?.state == "active" && user?.devices.isEmpty == true
                }
                if lacksDevice[member] == true { late.append(member) }
            }
            rest.removeFirst()
        }
    }

    private func warn(of late: [String], whoNeed author: String) {
        guard !late.isEmpty else { return }
        Output.warning(
            "These members of \(author)'s groups have no device yet: \(late.joined(separator: ", ")). They can read "
                + "what \(author) wrote there only if they log in while a device of \(author) can connect.")
    }

    /// `nil` if it does not exist, or if the node runs release 0.7.
    private func find<Answer: Decodable>(_ path: String, at admin: NodeResources) async throws -> Answer? {
        guard .now < deadline else { throw Refused("it took too long") }
        do {
            return try await admin.get("/admin/v1/\(path)", as: Answer.self)
        } catch ClientError.refused(_, status: 404, _, _) {
            return nil
        }
    }
}
