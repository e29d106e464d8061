import HTTPTypes
import Hummingbird
import RoostCore
import RoostMessages
import RoostTransport

/// `/v1/unread` and `/v1/messages/{id}`: a user's unread messages, and the delivery status of its sent ones.
struct MailboxResources: ClientFeature {
    let access: AccountAccess
    let groups: GroupAccess
    let mailboxes: any MailboxService

    struct Conversation: Encodable {
        let with: String
        let unread: UInt64
    }

    struct Unread: ResponseEncodable {
        let total: UInt64
        let conversations: [Conversation]
    }

    struct Reader: Encodable {
        let user: String
        let delivered: Bool
        let deliveredByMs: String?
        let read: Bool
        let readByMs: String?
        /// `true` or left out.
        let expired: Bool?

        /// Turning read receipts off hides them both ways.
        init(_ reader: MessageStatus.Reader, sharesReads: Bool) {
            func time(_ time: WallTime) -> String? { time > 0 ? String(time) : nil }
            user = reader.user.text
            delivered = reader.isDelivered
            deliveredByMs = time(reader.deliveredBy)
            read = sharesReads && reader.isRead
            readByMs = sharesReads ? time(reader.readBy) : nil
            expired = reader.hasExpired ? true : nil
        }
    }

    struct Message: ResponseEncodable {
        let id: String
        let to: String
        let readers: [Reader]
    }

    var routes: [Route] {
        [
            Route("/v1/unread", [(.get, unread)]),
            Route("/v1/messages/:id", [(.get, message)]),
            Route("/v1/conversations/:name", [(.delete, erase)]),
        ]
    }

    /// `GET /v1/unread`
    func unread(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .account(caller.name))
        guard case .unread(let conversations) = await mailboxes.ask(.unread(Address(caller.name))) else {
            throw Denial.unavailable
        }
        let unread = Unread(
            total: conversations.reduce(0) { $0 + $1.unread },
            conversations: conversations.map { Conversation(with: $0.with.text, unread: $0.unread) })
        return try unread.response(from: request, context: context)
    }

    /// `GET /v1/messages/{id}`
    func message(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .account(caller.name))
        let id = context.pathPart("id")
        guard let name = MessageName(id: id, sender: Address(caller.name)) else { throw Denial.badMessageID }
        if name.to.isGroup { return try await message(name, id: id, inGroupOf: caller, request, context) }
        guard caller.account.devices.contains(where: { $0.id == name.key.device }) else {
            throw Denial.unknownMessage
        }
        switch await mailboxes.ask(.status(name)) {
        case .status(let status?):
            let isShared = caller.account.profile.privacy.readReceipts
            let message = Message(
                id: id, to: name.to.text, readers: status.readers.map { Reader($0, sharesReads: isShared) })
            return try message.response(from: request, context: context)
        case .status(nil): throw Denial.unknownMessage
        case .unread, .requests, .request, .readers, .erased, .accounts, .relayed, .unavailable:
            throw Denial.unavailable
        }
    }

    /// `DELETE /v1/conversations/{name}`
    func erase(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .account(caller.name))
        let name: UserName = try context.userName()
        // The response does not tell whether the person exists: either way nothing is left of the conversation.
        guard case .erased = await mailboxes.ask(.erase(user: Address(caller.name), other: Address(name))) else {
            throw Denial.unavailable
        }
        return Response(status: .noContent)
    }

    /// Any member may see a group message's status, by the message's number in the group's order.
    private func message(
        _ name: MessageName, id: String, inGroupOf caller: AccountAccess.Caller, _ request: Request,
        _ context: ResourceContext
    ) async throws -> Response {
        let (standing, next) = try await groups.place(name.to, seenBy: caller.name)
        guard name.key.device == name.to.group?.asDevice, name.number < next else { throw Denial.unknownMessage }
        guard case .readers(let reported) = await mailboxes.ask(.readers(name.to)) else {
            throw Denial.unavailable
        }
        let isShared = caller.account.profile.privacy.readReceipts
        let readers = standing.group.presentMembers.filter { member in
            member.firstNumber > 0 && member.firstNumber <= name.number && member.address.user != caller.name
        }.map { member in
            let reader = reported.first { $0.user == member.address && $0.since == member.since }
            return Reader(
                MessageStatus.Reader(member.address, number: name.number, reader?.progress ?? ReceiptProgress()),
                sharesReads: isShared)
        }
        return try Message(id: id, to: name.to.text, readers: readers).response(from: request, context: context)
    }
}

extension MessageName {
    /// Parses `to:device:stream:n`; `nil` when malformed.
    init?(id: String, sender: Address) {
        let parts = id.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 4, let to = Address(String(parts[0])), to.kind == .user || to.kind == .group,
            let device = DeviceID(parts[1]), let stream = StreamID(parts[2]), let number = StreamNumber(parts[3]),
            number > 0
        else { return nil }
        self.init(sender: sender, to: to, key: StreamKey(device: device, stream: stream), number: number)
    }
}
