import NIOCore
import RoostControl
import RoostCore
import RoostRing
import RoostTransport

/// Why links are down, for the overview.
extension ControlShell {
    /// Notes that a link is up, or how it has failed. Callable from any loop.
    func linkChanged(to peer: NodeID, failure: LinkFailure?) {
        loop.execute { [self] in
            // The queue of a process that hangs fills up, and then its host drops new connections.
            if failure != .noRoute || linkFailures[peer] != .mute { linkFailures[peer] = failure }
        }
    }

    func brokenLinks() async -> [NodeID: LinkFailure] {
        await read { _ in self.linkFailures }
    }

    func unlinkedMembers() async -> [String] {
        await read { machine in machine.record?.members.filter { self.linkFailures[$0.id] != nil }.map(\.name) ?? [] }
    }
}
