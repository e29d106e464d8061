import HTTPTypes
import Hummingbird
import NIOCore
import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostFiles
import RoostMedia
import RoostMessages
import RoostRing

/// The admin resources that list, read and restore stored files. Each request holds one part of a file at most.
struct FileBackupResources: AdminFeature {
    let control: ControlShell
    let media: MediaGateway

    func add(to router: Router<ResourceContext>) {
        FileEvacuation(media: media) { try await self.sources() }.answer()
        router.get("/admin/v1/backup/files") { request, _ in
            let sources: FileSources = try await self.sources()
            let slot: Int = try Self.number("slot", of: request, below: sources.ring.slotCount.value)
            return try await Response.detached { try await sources.list(from: slot) }
        }
        router.get("/admin/v1/backup/files/:id") { request, context in
            // A run of release 0.7 would end at the refusal, and save nothing.
            let reportsDamage: Bool = request.uri.queryParameters["damage"] == "true"
            let record: StoredFile? = try await sources().record(
                of: try Self.file(context), reportsDamage: reportsDamage)
            return Self.binary(ByteBuffer(bytes: record?.encode() ?? []))
        }
        router.get("/admin/v1/backup/files/:id/:digest") { request, context in
            let start: Int = try Self.number("offset", of: request, below: UploadTerms.lengthMax)
            let count: Int = try Self.number("count", of: request, below: FileID.partBytes + 1)
            guard count > 0, let digest = Base64URL.decode(context.pathPart("digest").utf8) else {
                throw Denial.badAdminRequest("a part needs its digest in base64url, and at least one byte")
            }
            let file: FileID = try Self.file(context)
            return Self.binary(try await sources().read(start..<start + count, of: file, digest) ?? ByteBuffer())
        }
        router.post("/admin/v1/restore/files") { request, _ in
            let body: ByteBuffer = try await request.body.collect(upTo: RestoredPart.bytesMax)
            guard await media.currentRing()?.restoration?.stage == .filling else {
                throw Denial.noRestoreBegun
            }
            return Response.json(["nextPart": try await FileRestorer(media: media).write(Self.part(body))])
        }
    }

    private func sources() async throws -> FileSources {
        guard let ring = await media.currentRing() else { throw Denial.noRing }
        let (versions, dead) = await control.read { ($0.versions, $0.deadMembers) }
        let nodes: [NodeID] = await media.linkedNodes().filter { node in
            !dead.contains(node)
                && versions.offer(of: node)?.capabilities.contains(PeerCapability.backup.rawValue) == true
        }
        return FileSources(media: media, ring: ring, nodes: nodes)
    }

    private static func part(_ body: ByteBuffer) throws -> RestoredPart {
        do {
            return try RestoredPart(decoding: Array(buffer: body))
        } catch {
            throw Denial.badAdminRequest("this is no part of a file, or it is damaged: \(error)")
        }
    }

    private static func file(_ context: ResourceContext) throws -> FileID {
        guard let file = FileID(context.pathPart("id")) else { throw Denial.badAdminRequest("this is no file's id") }
        return file
    }

    private static func number(_ name: Substring, of request: Request, below limit: Int) throws -> Int {
        guard let text = request.uri.queryParameters[name], let number = Int(text), (0..<limit).contains(number) else {
            throw Denial.badAdminRequest("\(name) must be 0 to \(limit - 1)")
        }
        return number
    }

    static func binary(_ bytes: ByteBuffer) -> Response {
        Response(
            status: .ok, headers: [.contentType: "application/octet-stream"], body: ResponseBody(byteBuffer: bytes))
    }
}
