import HTTPTypes
import Hummingbird
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostMessages
import RoostPeerCodec
import RoostRing

/// Passes the calls of `roost backup` and `roost restore` on to the owners of a slot.
struct AccountRelay: AdminFeature {
    let mailboxes: ShardMailboxes
    let control: ControlShell

    func add(to router: Router<ResourceContext>) {
        router.post("/admin/v1/backup/accounts") { request, _ in try await relay(request, isRestore: false) }
        router.post("/admin/v1/restore/accounts") { request, _ in try await relay(request, isRestore: true) }
        router.get("/admin/v1/restore/ring") { _, _ in
            FileBackupResources.binary(ByteBuffer(bytes: try await control.ring().encode()))
        }
    }

    private func relay(_ request: Request, isRestore: Bool) async throws -> Response {
        // Half of a frame, so that whatever is taken fits on a link.
        let body = [UInt8](buffer: try await request.body.collect(upTo: Limits.peerFrameBytesMax / 2))
        let call: BackupCall = try AccountRelay.call(in: body)
        guard call.writes == isRestore else { throw Denial.badAdminRequest("this call belongs to the other resource") }
        if isRestore, await control.record()?.restoration?.stage != .filling { throw Denial.noRestoreBegun }
        guard case .relayed(let answers) = await mailboxes.ask(.backup(call)) else {
            throw AccountRelay.silence(after: call)
        }
        return FileBackupResources.binary(ByteBuffer(bytes: BackupCallCodec.encode(answers)))
    }

    private static func call(in body: [UInt8]) throws(Denial) -> BackupCall {
        do {
            return try BackupCallCodec.call(in: body)
        } catch {
            throw .badAdminRequest("the node cannot read the call: use the roost program of the node's release")
        }
    }

    /// The command repeats a call after a 503. If a single owner is silent, it must choose another one instead.
    private static func silence(after call: BackupCall) -> Denial {
        let rest: String = "of slot \(call.slot.index): see roost status"
        return call.owner == nil
            ? Denial(.unavailable, "UNAVAILABLE", "no answer from a majority of the owners \(rest)")
            : Denial(.conflict, "NODE_DEAD", "no answer from an owner \(rest)")
    }
}
