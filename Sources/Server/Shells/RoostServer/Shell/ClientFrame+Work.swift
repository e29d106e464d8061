import RoostCore
import RoostFrames

extension ClientFrame {
    /// The work that this frame causes besides its own handling, in units of `WorkShares`: requests to the owners of
    /// other people's slots.
    var extraWork: Int {
        switch self {
        case .watch(let names): names.count
        case .send(let send): send.to.hasPrefix("~") ? Limits.groupSendWork : Limits.sendWork
        case .query, .hello: Limits.sendWork
        case .typing: 4
        case .ack, .read, .receiptsKnown, .ping: 0
        }
    }

    var isReceipt: Bool {
        switch self {
        case .ack, .read: true
        case .hello, .send, .query, .receiptsKnown, .ping, .watch, .typing: false
        }
    }
}
