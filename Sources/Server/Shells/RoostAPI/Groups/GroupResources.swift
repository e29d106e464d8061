import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// `/v1/groups`: the caller's groups, and changes to a group as a whole.
struct GroupResources: ClientFeature {
    let access: GroupAccess
    let avatars: AvatarKeeping

    struct NewGroup: Decodable {
        let name: String
        var members: [String]?
    }

    struct Edit: Decodable {
        var name: String?
        var avatar: String?
        var description: String?
        var adminsOnly: Bool?
    }

    struct Successor: Decodable {
        let to: String
    }

    /// A list entry that the group does not confirm is removed after this time: the group's list may be about to be
    /// written.
    private static let pendingTimeMax = TimeSpan.seconds(3600)

    var routes: [Route] {
        [
            Route("/v1/groups", [(.post, create), (.get, list)]),
            Route("/v1/groups/:group", [(.get, show), (.patch, edit)]),
            Route("/v1/groups/:group/dissolve", [(.post, dissolve)]),
            Route("/v1/groups/:group/hand-over", [(.post, handOver)]),
            Route("/v1/groups/:group/preview", [(.post, preview)]),
        ]
    }

    /// `POST /v1/groups`
    func create(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let body = try await RequestBody.decode(NewGroup.self, request, context)
        let name = try GroupRequest.name(body.name)
        let others = try GroupRequest.users(body.members ?? [])
        try access.accounts.limits.take(.group, .account(caller.name))
        let standing = try await access.create(named: name, by: caller.name, with: others)
        var response = try GroupAnswer(standing).response(from: request, context: context)
        response.status = .created
        return response
    }

    /// `GET /v1/groups`
    func list(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        // Each group costs two requests to owners.
        try access.accounts.limits.take(.mailbox, .account(caller.name))
        let user: UserName = caller.name
        // Only on request: other clients would take a missing group for one that they have left.
        let mayBePartial: Bool = request.uri.queryParameters["partial"] == "true"
        let found: [(entry: GroupListAnswer.Entry?, unreachable: String?)] =
            try await access.accounts.joined(by: user).entries.mapSideBySide { joined in
                do {
                    return (try await listEntry(joined, of: user), nil)
                } catch let denial as Denial where mayBePartial && denial == .unavailable {
                    return (nil, Address(group: joined.group).text)
                }
            }
        return try GroupListAnswer(
            groups: found.compactMap(\.entry), unreachable: mayBePartial ? found.compactMap(\.unreachable) : nil
        ).response(from: request, context: context)
    }

    private func listEntry(_ entry: JoinedGroups.Entry, of user: UserName) async throws -> GroupListAnswer.Entry? {
        let address = Address(group: entry.group)
        guard let group = try await access.group(address), let member = group.member(Address(user)) else {
            if entry.notedAt + GroupResources.pendingTimeMax < ExpiryClock.now {
                try await access.change(user, .remove(entry))
            }
            return nil
        }
        return GroupListAnswer.Entry(
            group: address.text, name: group.name.text, avatar: group.avatar.text, admin: member.isAdmin,
            members: group.count, writers: try await access.settings(of: address).writers(in: group))
    }

    /// `GET /v1/groups/{group}`
    func show(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let standing = try await access.standing(try GroupRequest.group(in: context), seenBy: caller.name)
        return try GroupAnswer(standing, settings: try await access.settings(of: standing.address))
            .response(from: request, context: context)
    }

    /// `POST /v1/groups/{group}/preview`: needs the secret of the link, but no account.
    func preview(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try access.accounts.limits.take(.lookup, .address(context.clientAddress.limitKey))
        let entrance = try await RequestBody.decode(GroupMemberResources.Entrance.self, request, context)
        let address = try GroupRequest.group(in: context)
        let group = try await access.group(address, linkHash: GroupMemberResources.hash(of: entrance.secret))
        let description = try await access.settings(of: address).description
        return try GroupPreviewAnswer(name: group.name.text, members: group.count, description: description)
            .response(from: request, context: context)
    }

    /// `PATCH /v1/groups/{group}`
    func edit(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let body = try await RequestBody.decode(Edit.self, request, context)
        let address = try GroupRequest.group(in: context)
        let name = try body.name.map(GroupRequest.name)
        let avatar = try body.avatar.map(GroupRequest.avatar)
        if let description = body.description { try GroupSettings.check(description: description) }
        let changesSettings = body.description != nil || body.adminsOnly != nil
        guard name != nil || avatar != nil || changesSettings else {
            throw Denial.badRequest("name, avatar, description or adminsOnly is missing")
        }
        if let avatar {
            // The file is kept only for somebody who may show it.
            let group = try await access.group(address, seenBy: caller.name)
            try access.check(.setAvatar(avatar), of: group, by: caller.name)
            try await avatars.keep(avatar, for: address, by: caller.name)
        }
        var standing: GroupAccess.Standing?
        if changesSettings {
            standing = try await access.standing(address, seenBy: caller.name)
            guard standing?.group.member(Address(caller.name))?.isAdmin == true else {
                throw Denial(Group.Refusal.notAnAdmin)
            }
            try await access.set(description: body.description, adminsOnly: body.adminsOnly, of: address)
        }
        if let name { standing = try await access.edit(address, .rename(name), by: caller.name) }
        if let avatar { standing = try await access.edit(address, .setAvatar(avatar), by: caller.name) }
        guard let standing else { throw Denial.internalError }
        return try GroupAnswer(standing, settings: try await access.settings(of: address))
            .response(from: request, context: context)
    }

    /// `POST /v1/groups/{group}/dissolve`
    ///
    /// Not `DELETE` of the group: a client that leaves out the name of the member to remove would send exactly that.
    func dissolve(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let address = try GroupRequest.group(in: context)
        let members = try await access.group(address, seenBy: caller.name).presentMembers
        _ = try await access.edit(address, .dissolve, by: caller.name)
        await access.reconcile(members.compactMap(\.address.user), in: address)
        return Response(status: .noContent)
    }

    /// `POST /v1/groups/{group}/hand-over`
    func handOver(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let body = try await RequestBody.decode(Successor.self, request, context)
        guard let successor = UserName(body.to) else { throw Denial.badUserName }
        let standing = try await access.edit(
            try GroupRequest.group(in: context), .handOver(to: Address(successor)), by: caller.name)
        return try GroupAnswer(standing).response(from: request, context: context)
    }
}

/// Reads the parameters of requests about groups.
enum GroupRequest {
    static func group(in context: ResourceContext) throws(Denial) -> Address {
        guard let address = Address(context.pathPart("group")), address.isGroup else {
            throw .unknownGroup
        }
        return address
    }

    static func name(_ text: String) throws(Denial) -> GroupName {
        guard let name = GroupName(text) else { throw .badGroupName }
        return name
    }

    static func avatar(_ text: String) throws(Denial) -> AvatarID {
        guard let avatar = AvatarID(text) else { throw .badAvatar }
        return avatar
    }

    static func users(_ names: [String]) throws(Denial) -> [UserName] {
        var users: [UserName] = []
        for name in names {
            guard let user = UserName(name) else { throw .badUserName }
            users.append(user)
        }
        guard users.count < Limits.groupMembersMax else { throw Denial(Group.Refusal.full) }
        guard Set(users).count == users.count else { throw Denial(Group.Refusal.badRequest) }
        return users
    }
}
