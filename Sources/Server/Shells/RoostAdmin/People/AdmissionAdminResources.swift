import Hummingbird
import RoostCore
import RoostTransport

/// The operators' decisions that every member must obey: the sign-up mode, and giving a name out again.
public struct AdmissionAdminResources: Sendable {
    private let admission: Admission
    private let members: any MemberReleases
    private let directory: AccountDirectory
    private let forgetAbroad: @Sendable (UserName) async throws -> Int

    private struct Change: Decodable {
        var mode: String?
        var usersInvite: Bool?
    }

    private struct Released: Encodable {
        let user: String
        let formerContacts: Int
    }

    /// Creates the resources. `forgetAbroad` takes a name out of the contacts in other regions, and counts them.
    public init(
        admission: Admission, members: any MemberReleases, directory: AccountDirectory,
        forgetAbroad: @escaping @Sendable (UserName) async throws -> Int = { _ in 0 }
    ) {
        self.forgetAbroad = forgetAbroad
        self.admission = admission
        self.members = members
        self.directory = directory
    }

    /// Adds them to the admin port's router.
    public func add(to router: Router<ResourceContext>) {
        router.get("/admin/v1/sign-up", use: read)
        router.post("/admin/v1/sign-up", use: change)
        router.post("/admin/v1/users/:name/release", use: release)
    }

    private func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        var answer = try await SignUpAnswer(of: admission)
        let (older, unknown) = await members.withoutAdmission()
        answer.ignoredBy = older
        answer.unchecked = unknown
        return try .uncached(answer, request, context)
    }

    private func change(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(Change.self, request, context)
        let mode = SignUpMode.allCases.first { $0.rawValue.utf8.elementsEqual((body.mode ?? "").utf8) }
        guard mode != nil || body.mode == nil && body.usersInvite != nil else {
            throw Denial.badRequest("mode must be open, invitation or closed")
        }
        // A member that is down does not stand in the way: closing may be urgent.
        if let mode, mode.isStricter(than: try await admission.policy().mode) {
            try await members.refuseOlderMembers(which: "would still let everybody sign up")
        }
        try await admission.registers.update(SignUpPolicy.self) { policy in
            let usersInvite: Bool = body.usersInvite ?? policy?.usersInvite ?? false
            policy = SignUpPolicy(mode: mode ?? policy?.mode, usersInvite: usersInvite)
        }
        return try await read(request, context)
    }

    private func release(_ request: Request, _ context: ResourceContext) async throws -> Response {
        guard let name = UserName(context.pathPart("name")) else { throw Denial.badUserName }
        let release = NameRelease(name: name, access: admission.access)
        try await release.check()
        guard await !admission.hasOpenLoss(), await !admission.isLost(name) else {
            throw Denial(
                .conflict, .nameTaken,
                "a loss may have put \(name) back into groups, which the next holder would inherit: first see roost losses"
            )
        }
        try await members.allowRelease(of: name)
        let count: Int = try await forgetAbroad(name) + release.run(among: try await directory.names())
        return try .uncached(Released(user: name.text, formerContacts: count), request, context)
    }
}
