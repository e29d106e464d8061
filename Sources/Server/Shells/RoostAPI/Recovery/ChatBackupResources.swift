import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostFiles
import RoostMedia
import RoostRegisters
import RoostRing
import RoostTransport

/// `/v1/me/backup`: the files that the nodes keep for the encrypted backups of an account's devices.
struct ChatBackupResources: ClientFeature {
    let access: AccountAccess
    let keys: KeyAccess
    let media: any MediaService

    private struct Listing: Encodable {
        struct Backup: Encodable {
            let device: String
            let code: String
            let head: String
        }

        let prekey: Data?
        let backups: [Backup]
        /// Those of the calling device, by their short ids.
        let files: [String]
        let bytes: Int
        let bytesMax: Int
        /// A file stays in the region of its upload, and is lost with it. A restored region has a new id.
        let regions: [String]
    }

    private struct Change: Decodable {
        let code: String
        var parts: [String]?
        var attachments: [String]?
        var head: String?
        var remove: [String]?
        var drop: [String]?
    }

    private struct CodeProof: Decodable {
        let code: String
        let signature: Data
    }

    private struct Retired: Encodable {
        struct Version: Encodable {
            let head: String
            let untilMs: UInt64
        }

        let entries: [Data]
        let versions: [Version]
    }

    private static let listMax = 100

    var routes: [Route] {
        [Route("/v1/me/backup", [(.get, read), (.patch, change)]), Route("/v1/me/backup/retired", [(.post, retired)])]
    }

    /// `GET /v1/me/backup`
    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .device(caller.name, caller.device))
        let all: ChatBackups = try await access.registers.chatBackups(of: caller.name)
        let own: Set<[UInt8]> = all.backups.first { $0.device == caller.device }?.files ?? []
        let regions: [ClusterID] = access.registers.otherRegions + [access.registers.ownRegion].compactMap(\.self)
        let listing = Listing(
            prekey: try await keys.keys(of: caller.name)?.workingCode?.prekey.map { Data($0.bytes) },
            backups: all.backups.compactMap { backup in
                backup.head.map { .init(device: String(backup.device), code: String(backup.code), head: "\($0)") }
            },
            files: own.map { Base64URL.encode($0) }.sorted(), bytes: all.bytes, bytesMax: media.limits.backupBytes,
            regions: regions.map(\.description).sorted())
        return try .uncached(listing, request, context)
    }

    /// `POST /v1/me/backup/retired`. A wrong signature gets the same answer as a code without backups.
    func retired(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller: AccountAccess.Caller = try await access.caller(of: request)
        try access.limits.take(.mailbox, .device(caller.name, caller.device))
        let body: CodeProof = try await RequestBody.decode(CodeProof.self, request, context)
        guard let code = DeviceID(body.code) else { throw Denial.badRequest("code is no id") }
        let all: RetiredBackups = try await BackupRetirement(registers: access.registers, user: caller.name).retired()
        let signed: [UInt8] = Array(String(caller.device).utf8)
        let proven: Set<[UInt8]> = Set(all.series.filter { $0.code == code }.map(\.codeKey)).filter {
            Ed25519.isSignature(Array(body.signature), by: $0, label: "Roost 1 retired", signed)
        }
        let shown: [Retired] = all.series.filter { $0.code == code && proven.contains($0.codeKey) }.map { one in
            Retired(
                entries: one.entries.map { Data($0.bytes) },
                versions: one.versions.map { Retired.Version(head: "\($0.head)", untilMs: $0.until.milliseconds) })
        }
        return try .uncached(["backups": shown], request, context)
    }

    /// `PATCH /v1/me/backup`. The list changes before the holds, so no file is kept beyond the limit.
    func change(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request, share: .device)
        let body = try await RequestBody.decode(Change.self, request, context)
        let head: [FileID] = try Self.list(body.head.map { [$0] }, "head") { FileID($0) }
        let parts: [FileID] = try Self.list(body.parts, "parts") { FileID($0) } + head
        let files: [FileID] = try parts + Self.list(body.attachments, "attachments") { FileID($0) }
        let removed: [[UInt8]] = try Self.list(body.remove, "remove") { Base64URL.decode($0.utf8) }
        let dropped: [DeviceID] = try Self.list(body.drop, "drop") { DeviceID($0) }
        let published: PublishedKeys = try caller.linked(in: await keys.keys(of: caller.name))
        guard let code = published.recoveryCode?.id, code == DeviceID(body.code) else {
            throw Denial.changedMeanwhile
        }
        guard published.workingCode != nil else { throw Denial.noBackupForEndedCode }
        try access.limits.take(.change, .device(caller.name, caller.device), count: (files.count + removed.count) / 10)
        let listed: [DeviceID] = published.devices.map(\.id)
        let records: [StoredFile?] = try await files.mapSideBySide { try await find($0) }
        let missing: [FileID] = zip(files, records).filter { $0.1 == nil }.map { $0.0 }
        let kept: [FileID] = try await keep(records, of: files, parts: parts.count, caller, code: code, listed: listed)
        let retirement: BackupRetirement = BackupRetirement(registers: access.registers, user: caller.name)
        if parts.allSatisfy(kept.contains) {
            let after: ChatBackups = try await retirement.update { all in
                all.select(caller.device, code: code, listed: listed)
                if let file = head.first { all.setHead(file, code: code) }
                all.remove(removed + missing.map(\.bytes), backupsOf: dropped.filter { !listed.contains($0) })
            }
            let unused: [FileID] = removed.compactMap { FileID($0) }.filter { !after.contains($0) }
            if !unused.isEmpty {
                let old: RetiredBackups = try await retirement.retired()
                _ = try await unused.mapSideBySide { await release($0, of: caller.name, neededUntil: old.needs($0)) }
            }
        }
        // Recovery may have been turned off meanwhile, and the list emptied before these changes.
        guard try await keys.keys(of: caller.name)?.recoveryCode != nil else {
            try await retirement.removeAll()
            throw Denial.changedMeanwhile
        }
        let full: [FileID] = files.filter { !kept.contains($0) && !missing.contains($0) }
        return try .uncached(
            ["missing": missing.map(\.description), "full": full.map(\.description)], request, context)
    }

    /// Lists and holds the files for which there is room, and returns them. The first `parts` are no attachments.
    private func keep(
        _ records: [StoredFile?], of files: [FileID], parts: Int, _ caller: AccountAccess.Caller, code: DeviceID,
        listed: [DeviceID]
    ) async throws -> [FileID] {
        let (user, now, limits) = (caller.name, WallClock.now, media.limits)
        let since: WallTime = try await access.holdTime(of: user)
        var held: [(file: FileID, record: StoredFile)] = []
        var foreignBytes: Int = 0
        func add(to all: inout ChatBackups) {
            (held, foreignBytes) = ([], 0)
            all.select(caller.device, code: code, listed: listed)
            for (index, file) in files.enumerated() {
                guard var record = records[index] else { continue }
                let isCounted: Bool = all.contains(file) || record.isUpload(of: user, at: now)
                guard record.keep(inBackupOf: user, at: since),
                    all.add(file, length: record.length, isAttachment: index >= parts, bytesMax: limits.backupBytes)
                else { continue }
                held.append((file, record))
                if !isCounted { foreignBytes += record.length }
            }
        }
        var trial: ChatBackups = try await access.registers.chatBackups(of: user)
        add(to: &trial)
        // Otherwise an account could keep any number of files, by listing one after the other.
        if foreignBytes > 0 {
            let id = UInt64.random(in: 1...UInt64.max)
            let use = QuotaChange.upload(id: id, bytes: foreignBytes, limit: limits.bytesPerDay, at: now)
            guard try await access.change(quotasOf: user, use) else { return [] }
        }
        try await BackupRetirement(registers: access.registers, user: user).update(add)
        return try await held.mapSideBySide { entry in
            let result = await media.askWhenFree(.copy(entry.file, entry.record), goal: .quorum)
            guard result.end == .reached else { throw result.error }
            return entry.file
        }
    }

    private func find(_ file: FileID) async throws(Denial) -> StoredFile? {
        let found = await media.askWhenFree(.find(file), goal: .one)
        if case .file(let record) = found.accepted.first?.answer.answer { return record }
        guard found.isGone else { throw found.error }
        return nil
    }

    /// If this fails, the owners end the hold at their next check.
    private func release(_ file: FileID, of user: UserName, neededUntil end: WallTime) async {
        guard case .file(var record) = await media.ask(.find(file), goal: .one).accepted.first?.answer.answer else {
            return
        }
        record.release(fromBackupOf: user, neededUntil: end, at: WallClock.now)
        _ = await media.ask(.copy(file, record), goal: .quorum)
    }

    private static func list<Value>(
        _ texts: [String]?, _ field: String, _ read: (String) -> Value?
    ) throws(Denial) -> [Value] {
        let values: [Value] = (texts ?? []).compactMap(read)
        guard values.count == texts?.count ?? 0, values.count <= listMax else {
            throw .badRequest("\(field) has something that is no id, or more than \(listMax) ids")
        }
        return values
    }
}

extension StoredFile {
    fileprivate func isUpload(of user: UserName, at now: WallTime) -> Bool {
        holds.contains { $0.account == Address(user) && !$0.isDeleted && $0.until > now }
    }
}
