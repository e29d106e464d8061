import RoostControl
import RoostCore
import RoostOverview
import RoostTransport

extension NodeStatus {
    /// Whether the node itself has sent it.
    var isAnswer: Bool { state != .unreachable && state != .stopped }
}

extension OverviewNode {
    init(_ status: NodeStatus, link: LinkFailure?) {
        self.init(name: status.name, id: status.id.description)
        (state, answers) = ("\(status.state)", status.isAnswer)
        standing = status.standing == .none ? nil : "\(status.standing)"
        (zone, address, boot, epoch) = (status.zone, status.address, status.boot, status.epoch)
        (slots, sessions, pendingMessages) = (status.slots, status.sessions, status.pendingMessages)
        (logBytes, mediaBytes, diskFull) = (status.logBytes, status.mediaBytes, status.isDiskFull)
        (clockAheadMs, slotsQuarantined) = (status.clockAheadMilliseconds, status.slotsQuarantined)
        (accounts, memoryFull) = (status.usage?.accounts, status.usage?.isMemoryFull ?? false)
        (memoryBytes, memoryLimitBytes) = (status.usage?.memoryBytes, status.usage?.memoryLimitBytes)
        guard !answers else { return }
        switch link {
        case _ where status.state == .stopped: absence = .stopped
        case .refused: absence = .refused
        case .noRoute: absence = .noRoute
        case .mute: absence = .hanging
        case .other: absence = .unknown
        case nil: break
        }
    }
}
