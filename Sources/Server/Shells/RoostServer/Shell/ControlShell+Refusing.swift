import Logging
import NIOCore
import RoostControl
import RoostCore
import RoostMembership
import RoostRing
import RoostStorage
import RoostTransport

/// Data directories that must not serve: copies of a running node's directory, and older states of this node's own.
extension ControlShell {
    /// A peer remembers newer data of this node than its directory has. Callable from any loop.
    func rolledBack(_ rollback: Rollback, rememberedBy peer: NodeID) {
        loop.execute { [self] in
            refuse(
                .rolledBack(
                    node: local.name, directory: directory.path, peer: name(of: peer), rollback))
        }
    }

    /// Gossip reports another process with this node's identity. The datagram may be from an earlier start of this
    /// node, so the other process must answer before anything follows.
    func verifyIdentity(claimedAt address: String) {
        let ringAddress = machine.record?.members.first { $0.id == local.id }?.address
        let check = IdentityCheck(
            node: local.id,
            own: IdentityClaim(address: local.address, boot: local.boot, process: identityGuard.own.process),
            ringAddress: ringAddress)
        let hello = identityGuard.hello(to: local.id, cluster: machine.cluster)
        let suspects = check.suspects(and: address)
        let answers = suspects.map { IdentityProbe.ask($0, hello: hello, tls: keys.peers, on: loop) }
        EventLoopFuture.whenAllSucceed(answers, on: loop).assumeIsolated().whenSuccess { [self] answers in
            for (suspect, answer) in zip(suspects, answers) where check.mustStop(because: answer, at: suspect) {
                return refuse(.cloned(node: local.name, directory: directory.path, address: suspect))
            }
            guard refusal == nil else { return }
            step { machine, actions in machine.identityUpheld(now: .now, into: &actions) }
        }
    }

    /// Saves what is known about other nodes' restarts, when it is due.
    func saveIncarnations(isLast: Bool = false) {
        guard !isSavingIncarnations || isLast,
            let bytes = identityGuard.with({ $0.bytesToKeep(now: .now, isLast: isLast) })
        else { return }
        isSavingIncarnations = true
        files.write(KnownIncarnationsFile.name, bytes, for: loop).assumeIsolated().whenComplete { [self] result in
            isSavingIncarnations = false
            guard case .failure(let error) = result else { return }
            logger.warning("cannot save the history of other nodes' restarts", metadata: ["error": "\(error)"])
        }
    }
}
