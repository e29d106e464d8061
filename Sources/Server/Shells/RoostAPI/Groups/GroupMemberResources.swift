import HTTPTypes
import Hummingbird
import RoostCore

/// `/v1/groups/{group}/members`, `/admins`, `/link` and `/join`: a group's members and admins, and links to join it.
struct GroupMemberResources: ClientFeature {
    let access: GroupAccess

    struct NewMembers: Decodable {
        let members: [String]
        let signed: ChangeSignatures.Fields

        private enum Field: CodingKey {
            case members
        }

        init(from decoder: any Decoder) throws {
            members = try decoder.container(keyedBy: Field.self).decode([String].self, forKey: .members)
            signed = try ChangeSignatures.Fields(from: decoder)
        }
    }

    struct Entrance: Decodable {
        let secret: String
    }

    var routes: [Route] {
        [
            Route("/v1/groups/:group/members", [(.post, add)]),
            Route("/v1/groups/:group/members/:name", [(.put, addOne), (.delete, remove)]),
            Route("/v1/groups/:group/invitations/:name", [(.delete, withdraw)]),
            Route("/v1/groups/:group/admins/:name", [(.put, promote), (.delete, demote)]),
            Route("/v1/groups/:group/link", [(.post, makeLink), (.delete, revokeLink)]),
            Route("/v1/groups/:group/join", [(.post, join)]),
        ]
    }

    /// `POST /v1/groups/{group}/members`
    func add(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let body = try await RequestBody.decode(NewMembers.self, request, context)
        let users = try GroupRequest.users(body.members)
        let signed = try await signatures(body.signed, adding: users, by: caller.device)
        return try await add(users, by: caller.name, signed: signed, request, context)
    }

    /// `PUT /v1/groups/{group}/members/{name}`
    func addOne(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        return try await add([try context.userName()], by: caller.name, signed: nil, request, context)
    }

    private func signatures(
        _ fields: ChangeSignatures.Fields, adding users: [UserName], by device: DeviceID
    ) async throws(Denial) -> ChangeSignatures? {
        guard let signed = try ChangeSignatures(fields, adding: users, by: device) else { return nil }
        guard await access.registers.storesGroupSignatures else { throw .signaturesNeedUpgrade }
        return signed
    }

    private func add(
        _ users: [UserName], by author: UserName, signed: ChangeSignatures?, _ request: Request,
        _ context: ResourceContext
    ) async throws -> Response {
        let address = try GroupRequest.group(in: context)
        // Checked first: callers who may not add people must not learn which users exist.
        let group = try await access.group(address, seenBy: author)
        try access.check(.add(users.map { Address($0) }), of: group, by: author, signature: signed?.list)
        let standing = try await access.add(users, to: address, by: author, signed: signed)
        return try GroupAnswer(standing).response(from: request, context: context)
    }

    /// `DELETE /v1/groups/{group}/members/{name}`: leaves the group if the name is the caller's own.
    func remove(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let user = try context.userName()
        let isLeaving = user == caller.name
        let address = try GroupRequest.group(in: context)
        let standing = try await access.edit(address, isLeaving ? .leave : .remove([Address(user)]), by: caller.name)
        await access.reconcile([user], in: address)
        guard !isLeaving else { return Response(status: .noContent) }
        return try GroupAnswer(standing).response(from: request, context: context)
    }

    /// `DELETE /v1/groups/{group}/invitations/{name}`
    func withdraw(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let user = try context.userName()
        let address: Address = try GroupRequest.group(in: context)
        try await access.withdraw(user, from: address, by: caller.name)
        guard request.uri.queryParameters["announce"] == "true" else { return Response(status: .noContent) }
        let standing: GroupAccess.Standing = try await access.edit(address, .uninvite(Address(user)), by: caller.name)
        return try GroupAnswer(standing).response(from: request, context: context)
    }

    /// `PUT /v1/groups/{group}/admins/{name}`
    func promote(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try await edit(Group.Edit.promote, request, context)
    }

    /// `DELETE /v1/groups/{group}/admins/{name}`
    func demote(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try await edit(Group.Edit.demote, request, context)
    }

    // MARK: Links

    /// `POST /v1/groups/{group}/link`
    func makeLink(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let address = try GroupRequest.group(in: context)
        let fields = try await RequestBody.decode(ChangeSignatures.Fields.self, request, context, empty: .init())
        let signed = try await signatures(fields, adding: [], by: caller.device)
        let secret: String = LinkSecret(random: access.passwords).text
        _ = try await access.edit(
            address, .makeLink(hash: GroupMemberResources.hash(of: secret)), by: caller.name, signature: signed?.list)
        return try .uncached(GroupLinkAnswer(group: address.text, secret: secret), status: .created, request, context)
    }

    /// `DELETE /v1/groups/{group}/link`
    func revokeLink(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        _ = try await access.edit(try GroupRequest.group(in: context), .revokeLink, by: caller.name)
        return Response(status: .noContent)
    }

    /// `POST /v1/groups/{group}/join`
    func join(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let entrance = try await RequestBody.decode(Entrance.self, request, context)
        let hash = GroupMemberResources.hash(of: entrance.secret)
        let address = try GroupRequest.group(in: context)
        let settings = try await access.settings(of: address)
        let standing = try await access.join(address, linkHash: hash, as: caller.name)
        return try GroupAnswer(standing, settings: settings).response(from: request, context: context)
    }

    static func hash(of secret: String) -> [UInt8] { SHA256.hash(Array(secret.utf8)) }

    private func edit(
        _ make: (Address) -> Group.Edit, _ request: Request, _ context: ResourceContext
    ) async throws -> Response {
        let caller = try await access.accounts.caller(of: request)
        let edit: Group.Edit = make(Address(try context.userName()))
        let standing = try await access.edit(try GroupRequest.group(in: context), edit, by: caller.name)
        return try GroupAnswer(standing).response(from: request, context: context)
    }
}
