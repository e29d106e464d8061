import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// A step of a ``MailboxRequest``: one question that a majority of a mailbox's owners answers.
package enum MailboxQuestion: Sendable {
    case unread(Address)
    /// Lists the waiting message requests. Nobody else learns that the user has looked.
    case requests(Address)
    /// First half of showing a request: find the sender's streams.
    case streams(Address, of: Address)
    /// Second half of showing a request: read the first messages.
    case messages(Address, of: MessageRequest)
    /// Reports the progress of a group's members.
    case readers(Address)
    /// First half of a message's status: ask the recipient's owners.
    case held(MessageName)
    /// Second half of a message's status: ask the sender's owners for the receipt. The recipient's owners may not know
    /// the message any more, because the account is deleted or the stream is forgotten.
    case receipts(MessageName, isKnown: Bool, deliveredUpTo: StreamNumber)
    case erasing(Erasing)
    case accounts(CopyCursor)
    case backup(BackupCall)

    /// What follows from the owners' answers.
    enum Outcome {
        case answer(MailboxAnswer)
        case ask(MailboxQuestion)
    }

    /// The first step of a request.
    init(_ request: MailboxRequest) {
        self =
            switch request {
            case .unread(let user): .unread(user)
            case .requests(let user): .requests(user)
            case .request(let user, let sender): .streams(user, of: sender)
            case .readers(let group): .readers(group)
            case .status(let name): .held(name)
            case .erase(let user, let other): .erasing(Erasing(user: user, other: other))
            case .drop(let user, let other): .erasing(Erasing(user: user, other: other, isOneSided: true))
            case .accounts(_, let after): .accounts(CopyCursor(listingAfter: after))
            case .backup(let call): .backup(call)
            }
    }

    /// The mailbox whose owners are asked, and their request.
    func request(token: GatewayToken) -> (mailbox: Address, kind: ReplicaRequest.Kind) {
        switch self {
        case .unread(let user):
            return (user, .askUnread(token: token, user: user))
        case .requests(let user), .streams(let user, _):
            return (user, .askRequests(token: token, user: user))
        case .messages(let user, let request):
            let fetch = ReplicaRequest.Fetch(
                token: token, user: user, device: nil, key: request.key, from: request.first,
                count: UInt32(Limits.requestMessagesShown))
            return (user, .fetch(fetch))
        case .readers(let group):
            return (group, .askReaders(token: token, group: group))
        case .held(let name):
            return (name.to, .ask(.init(token: token, mailbox: name.to, key: name.key)))
        case .receipts(let name, _, _):
            return (name.sender, .ask(.init(token: token, mailbox: name.sender, key: name.key, reader: name.to)))
        case .erasing(let erasing):
            let erase = erasing.request(token: token)
            return (erase.user, .erase(erase))
        case .accounts(let cursor):
            return (cursor.user, .pull(token: token, after: cursor))
        case .backup(let call):
            return (MailboxRequest.backup(call).user, call.request(token: token))
        }
    }

    func outcome(of result: GatewayCalls.Answers) -> Outcome {
        guard result.end == .reached else { return .answer(.unavailable) }
        let answers = result.accepted.map(\.answer)
        switch self {
        case .unread:
            return .answer(.unread(answers.conversations))
        case .requests:
            return .answer(.requests(answers.requests))
        case .streams(let user, let sender):
            let request = answers.requests.first { $0.sender == sender }
            return request.map { .ask(.messages(user, of: $0)) } ?? .answer(.request(nil, []))
        case .messages(_, let request):
            return .answer(.request(request, answers.fetched(of: request.key).messages))
        case .readers:
            return .answer(.readers(answers.readers))
        case .held(let name):
            let facts = answers.facts
            return .ask(.receipts(name, isKnown: name.number <= facts.top, deliveredUpTo: facts.deliveredUpTo))
        case .receipts(let name, let isKnown, let deliveredUpTo):
            let receipt = answers.facts.receipt
            let highest = max(receipt.deliveredUpTo, receipt.expired.runs.last?.upTo ?? 0)
            guard name.number > receipt.erasedUpTo, isKnown || name.number <= highest else {
                return .answer(.status(nil))
            }
            let reader = MessageStatus.Reader(name.to, number: name.number, receipt, deliveredUpTo: deliveredUpTo)
            return .answer(.status(.init(readers: [reader])))
        case .erasing(let erasing):
            return erasing.next(after: answers.places).map { .ask(.erasing($0)) } ?? .answer(.erased)
        case .accounts:
            var pages: [CopyPage] = []
            for case .page(let page) in answers { pages.append(page) }
            return .answer(.accounts(AccountPage(pages)))
        case .backup:
            return .answer(.relayed((result.accepted + result.refused).map { .init(owner: $0.owner, kind: $0.answer) }))
        }
    }
}
