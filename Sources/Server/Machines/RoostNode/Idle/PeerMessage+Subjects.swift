import RoostCore
import RoostMessages

/// The accounts that a message reads or changes. They must be in memory before it is handled.
extension ReplicaRequest.Kind {
    /// `nil` for a request about no account, or about several.
    var subject: Address? {
        switch self {
        case .replicate(let batch): batch.recipient
        case .ask(let question): question.mailbox
        case .subscribe(let subscribe): subscribe.user
        case .acknowledge(let acknowledge): acknowledge.user
        case .receipt(let receipt, _): receipt.user
        case .receiptsKnown(let known): known.user
        case .fetch(let fetch): fetch.user
        case .collect(let collect): collect.group
        case .finish(let finish): finish.group
        case .erase(let erase): erase.user
        case .closeGap(let close): close.gap.user
        case .unsubscribe(let address, _, _), .askUnread(_, let address), .askRequests(_, let address),
            .askReaders(_, let address), .readRegister(_, let address), .prepareRegister(_, let address, _),
            .acceptRegister(_, let address, _, _), .exportAccount(_, let address, _, _):
            address
        case .forget, .pull, .pullChanges, .compare, .confirm, .accountCheck, .listAccounts, .restore: nil
        }
    }
}

extension PresenceMessage {
    var subjects: [Whole] {
        switch self {
        case .watch(let slot, _, let user, _, _), .askVisibility(let slot, _, _, let user, _):
            [Whole(of: user, in: slot)]
        case .typing(let slot, _, let notice): [Whole(of: notice.to, in: slot)]
        case .seen(let slot, _, let seen): seen.map { Whole(of: $0.user, in: slot) }
        case .want, .handed, .report, .visibility, .sessionAudit, .typingFor, .clockRequest, .clockReply: []
        }
    }
}

extension PeerMessage {
    /// The size of the parts that clients can make large.
    var payloadBytes: Int {
        if case .fanOut(let fanOut) = self { return fanOut.messages.reduce(0) { $0 + $1.body.count } }
        guard case .request(let request) = self else { return 0 }
        return switch request.kind {
        case .replicate(let batch): batch.messages.reduce(0) { $0 + $1.body.count + 64 }
        case .acceptRegister(_, _, _, let value): value.count
        case .restore(_, let data): data.bytes
        default: 0
        }
    }
}
