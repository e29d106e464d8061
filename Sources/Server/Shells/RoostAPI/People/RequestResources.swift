import HTTPTypes
import Hummingbird
import NIOCore
import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostServerCore
import RoostTransport

/// `/v1/requests`: people who want to write to the caller, or to add it to a group, and must ask first.
struct RequestResources: ClientFeature {
    let access: AccountAccess
    let groups: GroupAccess
    let mailboxes: any MailboxService

    struct Requests: ResponseEncodable {
        let messages: [Sender]
        let invitations: [Invitation]
    }

    struct Sender: Encodable {
        let from: String
        let messages: Int
        /// When the first of the waiting messages was sent.
        let sentAtMs: String

        init(_ request: MessageRequest) {
            from = request.sender.text
            messages = request.messages
            sentAtMs = String(request.sentAt)
        }
    }

    struct Invitation: Encodable {
        let group: String
        let name: String
        let from: String
        let sentAtMs: String
    }

    var routes: [Route] {
        [
            Route("/v1/requests", [(.get, list)]),
            Route("/v1/requests/:from", [(.get, show), (.put, accept), (.delete, decline)]),
        ]
    }

    /// `GET /v1/requests`
    func list(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .account(caller.name))
        guard case .requests(let waiting) = await mailboxes.ask(.requests(Address(caller.name))) else {
            throw Denial.unavailable
        }
        let consent = try await consent(of: caller)
        // An owner that missed the caller's decision may still list the sender as waiting.
        let asking = waiting.filter {
            consent.standing(of: $0.sender) == .asking
                && !consent.refuses($0.sender, at: $0.sentAt)
        }
        let answer = Requests(messages: asking.map { Sender($0) }, invitations: try await invitations(of: caller.name))
        return try answer.response(from: request, context: context)
    }

    /// The user's invitations to groups that still exist.
    private func invitations(of user: UserName) async throws(Denial) -> [Invitation] {
        var invitations: [Invitation] = []
        for invitation in try await access.joined(by: user).invitations {
            let address = Address(group: invitation.group)
            guard let group = try await reachableGroup(address), !group.isDissolved,
                group.member(Address(invitation.author))?.isAdmin == true
            else { continue }
            invitations.append(
                Invitation(
                    group: address.text, name: group.name.text, from: invitation.author.text,
                    sentAtMs: String(invitation.sentAt)))
        }
        return invitations
    }

    /// One invitation from a region that is cut off must not hide the other requests.
    private func reachableGroup(_ address: Address) async throws(Denial) -> Group? {
        do {
            return try await groups.group(address)
        } catch {
            guard error == .unavailable, !access.registers.otherRegions.isEmpty else { throw error }
            return nil
        }
    }

    /// `GET /v1/requests/{from}`
    func show(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .account(caller.name))
        let sender = try RequestResources.from(in: context)
        guard sender.kind == .user, try await consent(of: caller).standing(of: sender) == .asking else {
            throw Denial.unknownRequest
        }
        switch await mailboxes.ask(.request(user: Address(caller.name), from: sender)) {
        case .request(let found?, let messages):
            return RequestResources.answer(found, messages)
        case .request(nil, _): throw Denial.unknownRequest
        case .unread, .requests, .status, .readers, .erased, .accounts, .relayed, .unavailable:
            throw Denial.unavailable
        }
    }

    /// The first messages, in exactly the frames that will deliver them once the request is accepted.
    private static func answer(
        _ request: MessageRequest, _ messages: [GatewayReply.Fetched.Message]
    ) -> Response {
        let frames: [String] = messages.map { message in
            let frame = ServerFrame.message(
                .init(
                    from: request.sender, key: request.key, number: message.number,
                    content: MessageContent(bytes: message.body), lostFrom: message.lostFrom, sentAt: message.sentAt))
            return String(decoding: ClientFrameCodec.encode(frame, .json), as: UTF8.self)
        }
        // A user name needs no JSON escapes.
        let first = frames.joined(separator: ",")
        let json = #"{"from":"\#(request.sender)","messages":\#(request.messages),"first":[\#(first)]}"#
        return Response(
            status: .ok, headers: [.contentType: "application/json; charset=utf-8"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: json)))
    }

    /// `PUT /v1/requests/{from}`: accepts it.
    func accept(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let sender = try RequestResources.from(in: context)
        guard let name = sender.user else {
            return try GroupAnswer(try await groups.accept(sender, by: caller.name))
                .response(from: request, context: context)
        }
        switch try await consent(of: caller).standing(of: sender) {
        case .asking: try await access.change(caller.name, PeopleChange.accept(name, at: WallClock.now))
        // The client may have retried the request.
        case .accepted: break
        case .contact, .stranger, .blocked: throw Denial.unknownRequest
        }
        return Response(status: .noContent)
    }

    /// `DELETE /v1/requests/{from}`: declines it.
    func decline(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let sender = try RequestResources.from(in: context)
        guard let name = sender.user else {
            try await groups.decline(sender, by: caller.name)
            return Response(status: .noContent)
        }
        // Declining must not revoke an accepted sender by accident: use a block for that.
        guard try await consent(of: caller).standing(of: sender) == .asking else { throw Denial.unknownRequest }
        let end = WallClock.now + Limits.declineDuration
        try await access.change(caller.name, PeopleChange.decline(name, until: end))
        guard case .erased = await mailboxes.ask(.drop(user: Address(caller.name), from: sender)) else {
            throw Denial.outcomeUnknown
        }
        return Response(status: .noContent)
    }

    /// The caller's decided list of people who may write to it.
    private func consent(of caller: AccountAccess.Caller) async throws(Denial) -> Consent {
        var consent = Consent()
        consent.owner = caller.name
        consent.people = try await access.people(of: caller.name)
        consent.firstMessages = caller.account.profile.privacy.firstMessages
        return consent
    }

    /// The user or group in the path.
    private static func from(in context: ResourceContext) throws(Denial) -> Address {
        guard let address = Address(context.pathPart("from")),
            address.kind == .user || address.kind == .group
        else { throw .badUserName }
        return address
    }
}
