import RoostCore
import RoostFrames

extension ClientFrame {
    /// The part of the frame that the trace contains: its kind and numbers.
    var fingerprint: UInt64 {
        switch self {
        case .hello: 1
        case .send(let send): send.number.rawValue << 8 | (send.isRetry ? 2 : 3)
        case .ack(let key, let upTo): upTo.rawValue << 8 ^ key.device.rawValue | 4
        case .read(_, let key, let upTo): upTo.rawValue << 8 ^ key.device.rawValue | 5
        case .query(let id, _, let stream): id << 16 | stream.rawValue << 8 | 6
        case .ping(let nonce): nonce << 8 | 7
        case .watch(let users): UInt64(users.count) << 8 | 8
        case .receiptsKnown(let receipts): UInt64(receipts.count) << 8 | 11
        case .typing(_, let isRecording): isRecording ? 9 : 10
        }
    }
}

extension ServerFrame {
    /// The part of the frame that the trace contains: its kind and numbers.
    var fingerprint: UInt64 {
        switch self {
        case .welcome: 1
        case .accepted(_, _, let stream, let number): number.rawValue << 16 ^ stream.rawValue << 8 | 2
        case .sent(_, let stream, let upTo, _): upTo.rawValue << 16 ^ stream.rawValue << 8 | 3
        case .message(let message):
            message.number.rawValue << 8 ^ message.key.device.rawValue ^ message.sentAt.rawValue << 24 | 4
        case .receipt(let receipt):
            receipt.deliveredUpTo.rawValue << 32 ^ receipt.expired.count << 20 ^ receipt.readUpTo.rawValue << 8
                ^ receipt.key.device.rawValue | 5
        case .state(let state): state.heldUpTo.rawValue << 32 ^ state.deliveredUpTo.rawValue << 8 | 6
        case .error(let error): UInt64(error.code.rawValue) << 8 ^ error.number.rawValue << 16 | 7
        case .pong(let nonce): nonce << 8 | 8
        case .drained: 9
        case .bye(_, let milliseconds): UInt64(milliseconds) << 8 | 10
        case .presence(_, .unknown): 11
        case .presence(_, .online): 12
        case .presence(_, .offline(let time)): time.milliseconds << 8 | 13
        case .groupReceipt(_, let progress):
            (progress.delivered.first?.upTo.rawValue ?? 0) << 16 ^ UInt64(progress.members) << 8 | 15
        case .typing(let typing): UInt64(typing.milliseconds) << 8 | 14
        case .read(_, _, let upTo): upTo.rawValue << 8 | 16
        case .request(_, let group): (group?.group?.rawValue ?? 0) << 8 | 17
        }
    }
}
