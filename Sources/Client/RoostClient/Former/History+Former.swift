import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Takes over the lines and the unsent messages of a ``FormerState``.
extension History {
    private typealias Tracked = (stream: FormerState.Outbound, message: FormerState.Written)

    /// The setting with the groups whose members the device has not seen since the import. Only an import sets it.
    private static let formerGroupsName = "formerGroups"

    /// Whether this history began with a state of release 0.1.
    var hasFormerState: Bool { get throws { try formerGroups != nil } }

    private var formerGroups: [String]? { get throws { try value([String].self, named: History.formerGroupsName) } }

    /// Whether the person was in this group before the import. It is true only once.
    func takeFormerGroup(_ group: String) throws -> Bool {
        guard let groups = try formerGroups, groups.contains(group) else { return false }
        try setValue(groups.filter { $0 != group }, named: History.formerGroupsName)
        return true
    }

    package func take(_ former: FormerState) throws {
        let groups = (former.groups ?? [:]).sorted { $0.key < $1.key }
        try setValue(groups.map(\.key), named: History.formerGroupsName)
        for (group, name) in groups { try setTitle(name, of: group) }
        var tracked: [UInt64: Tracked] = [:]
        for stream in former.session.outbound {
            for message in stream.messages { tracked[message.id] = (stream, message) }
        }
        for (index, line) in former.lines.enumerated() { try take(line, at: index, of: former, tracked) }
        for (stream, message) in tracked.values.sorted(by: { $0.message.id < $1.message.id })
        where message.tick.status == .waiting {
            try queue(message, to: stream.to)
        }
        for conversation in try conversations() where conversation.lifetimeSeconds > 0 {
            try setLifetime(0, in: conversation.id, changedAt: nil)
        }
        for (conversation, seconds) in former.lifetimes ?? [:] {
            try setLifetime(seconds, in: conversation, changedAt: nil)
        }
        effects.events = []
    }

    private func take(
        _ line: FormerState.Line, at index: Int, of former: FormerState, _ tracked: [UInt64: Tracked]
    ) throws {
        var (author, title) = (user, line.peer)
        var isGroup: Bool?
        var address: String?
        var status: Message.Status?
        var failure: String?
        var isLocal = true
        var origin: (stream: String, number: UInt64)?
        switch line.kind {
        case .note: return
        case .received:
            let parts = line.peer.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
            (author, title, isGroup) = (String(parts[0]), String(parts[parts.count - 1]), parts.count > 1)
            isLocal = false
        case .refused(let reason): (status, failure) = (.failed, reason)
        case .elsewhere(let sent):
            (status, isLocal, isGroup) = (sent?.tick.status ?? .sent, false, sent == nil)
            origin = sent.map {
                (StreamKey(device: DeviceID($0.device), stream: StreamID($0.stream)).column, $0.number)
            }
        case .own(let id, let tick):
            status = max(tick.status, .sent)
            if let (stream, message) = tracked[id] {
                // The outbox makes its own line.
                if message.tick.status == .waiting { return }
                address = stream.to
                let key = former.device.map { StreamKey(device: $0, stream: StreamID(stream.stream)) }
                if !stream.to.hasPrefix("~") { origin = key.map { ($0.column, message.number) } }
            }
            if let place = line.place { (isGroup, origin) = (true, (History.groupOrigin, place)) }
        }
        let end = line.endsAt.map(History.milliseconds)
        guard end ?? .max > now else { return }
        let known = address ?? former.conversation(called: title, isGroup: isGroup)
        // The file does not say which group had a name before it was renamed.
        let (conversation, text) = known.map { ($0, line.text) } ?? (author, "(in \(title)) \(line.text)")
        let time = History.milliseconds(line.time)
        let hash: Data = LineIDs.id(at: index, time: time)
        try addConversation(conversation)
        try run(
            """
            INSERT INTO message (
                conversation, author, time, hash, text, lifetime, disappearsAt, status, failure, isLocal, origin,
                originNumber)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            """,
            [
                conversation, author, time, hash, Data(text.utf8),
                end.map { UInt32(clamping: max(1, ($0 - time + 500) / 1000)) } ?? 0, end, status?.rawValue, failure,
                isLocal, origin?.stream, origin.map { Int64(remote: $0.number) },
            ])
        try run("INSERT OR IGNORE INTO payload VALUES (?, ?)", [hash, db.lastInsertedRowID])
    }

    /// The message leaves encrypted, on a new stream. If the nodes had it but could not say so, it arrives twice.
    private func queue(_ message: FormerState.Written, to conversation: String) throws {
        let (text, lifetime) = (String(decoding: message.body, as: UTF8.self), message.lifetimeSeconds ?? 0)
        let content: Content =
            switch message.kind.flatMap(MessageHeader.Kind.init(rawValue:)) {
            case .lifetimeChange: .lifetime(lifetime)
            case .erasure: .erasure()
            default: .text(text)
            }
        if try self.lifetime(in: conversation) != lifetime {
            try setLifetime(lifetime, in: conversation, changedAt: nil)
        }
        do {
            try write(content, to: conversation)
        } catch let refusal as Failure {
            try addConversation(conversation)
            try run(
                """
                INSERT INTO message (conversation, author, time, text, status, failure, isLocal)
                VALUES (?, ?, ?, ?, ?, ?, 1)
                """, [conversation, user, now, Data(text.utf8), Message.Status.failed.rawValue, refusal.description])
        }
    }

    private static func milliseconds(_ date: Date) -> Int64 {
        Int64(min(max(0, date.timeIntervalSince1970 * 1000), Double(Limits.wallMillisecondsMax)))
    }
}
