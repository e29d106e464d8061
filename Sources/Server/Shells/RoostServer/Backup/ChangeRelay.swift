import Foundation
import Hummingbird
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostNode
import RoostRing

/// Gathers the journals of all members for `roost backup --follow`. The follower keeps the cursor, so a request may be
/// repeated, also at another node.
struct ChangeRelay: AdminFeature {
    private static let topic = Topic<ChangeCursor.Place?, JournalPage>(
        "changes", .json, JournalPage.coding, timeout: .seconds(2))
    /// For all members together. One that has more than its share counts as broken.
    private static let roundBytesMax: Int = 64 << 20

    let control: ControlShell
    let losses: LossExchange
    private let process: UInt64 = UInt64.random(in: 0...UInt64.max)

    func add(to router: Router<ResourceContext>) {
        control.questions.answer(Self.topic) { await ownPage(from: $0) }
        router.post("/admin/v1/backup/changes") { request, _ in
            let body = [UInt8](buffer: try await request.body.collect(upTo: Limits.peerFrameBytesMax / 2))
            // Detached tasks do not run on the caller's event loop.
            let task = Task.detached { try await round(after: Self.cursor(in: body)).encode() }
            return FileBackupResources.binary(ByteBuffer(bytes: try await task.value))
        }
    }

    private static func cursor(in body: [UInt8]) throws(Denial) -> ChangeCursor {
        do {
            return body.isEmpty ? ChangeCursor() : try JSONDecoder().decode(ChangeCursor.self, from: Data(body))
        } catch {
            throw .badAdminRequest("the body must be empty, or the cursor of an earlier answer")
        }
    }

    private func round(after start: ChangeCursor) async throws -> ChangeRound {
        let members: [NodeID] = try await control.ring().members.map(\.id)
        let tasks: [Task<JournalPage?, Never>] = members.map { node in
            Task { await read(node, from: start.place(of: node), bytesMax: Self.roundBytesMax / members.count) }
        }
        var readings: [NodeID: ChangeCursor.Reading] = [:]
        var changes = RegisterChanges()
        for (node, task) in zip(members, tasks) {
            guard let page = await task.value else { continue }
            readings[node] = (page.end, page.isUnbroken)
            try changes.add(encoded: page.changes)
        }
        let ring: EpochRecord = try await control.ring()
        var cursor: ChangeCursor = start
        let verdict: ChangeCursor.Verdict = cursor.advance(by: readings, in: ring)
        guard verdict != .undecided else {
            let silent: String = ring.members.filter { readings[$0.id] == nil }.map(\.name).joined(separator: ", ")
            throw Denial(
                .conflict, "NODE_DEAD", "too many nodes are away or run release 0.7 (\(silent)): see roost status")
        }
        let rewoundAt: WallTime = ring.restoration.flatMap { $0.isRewind ? $0.restoredAt : nil } ?? 0
        return ChangeRound(
            cluster: ring.clusterID, lossAt: max(rewoundAt, await losses.registersLostAt),
            isComplete: verdict == .complete,
            cursor: Array(try JSONEncoder().encode(cursor)), changes: changes.encode())
    }

    /// Reads a node's journals to their end; `nil` if it does not answer.
    private func read(_ node: NodeID, from start: ChangeCursor.Place?, bytesMax: Int) async -> JournalPage? {
        var (place, changes): (ChangeCursor.Place?, [UInt8]) = (start, [])
        while var page = await control.questions.ask(node, Self.topic, place).answer {
            changes += page.changes
            if page.isLast || place == nil {
                page.changes = changes
                return page
            }
            place = page.isUnbroken && changes.count < bytesMax ? page.end : nil
        }
        return nil
    }

    private func ownPage(from place: ChangeCursor.Place?) async -> JournalPage {
        var page = JournalPage(end: ChangeCursor.Place(process: process, positions: []))
        for shard in control.shards {
            let position: Int? = place?.process == process ? place?.positions.dropFirst(shard.shard).first : nil
            let room: Int = JournalPage.bytesMax - page.changes.count
            page.add(await shard.loop.answer { $0(shard.changes(from: position, room: room)) })
        }
        return page
    }
}
