import RoostCore
import RoostFrames
import RoostMessages

/// Encodes the messages about presence and typing.
extension PeerMessageCodec {
    private enum PresenceKind: UInt8 {
        case want = 1
        case handed = 2
        case watch = 3
        case report = 4
        case askVisibility = 5
        case visibility = 6
        case seen = 7
        case sessionAudit = 8
        case typing = 9
        case typingFor = 10
        case clockRequest = 11
        case clockReply = 12
    }

    static func write(_ message: PresenceMessage, to writer: inout ByteWriter) {
        func begin(_ kind: PresenceKind, _ writer: inout ByteWriter) {
            writer.write(Kind.presence)
            writer.write(kind.rawValue)
        }
        switch message {
        case .want(let slot, let user, let shard, let isWanted):
            begin(.want, &writer)
            writer.write(slot)
            writer.write(user)
            writer.writeFixed(shard)
            writer.write(isWanted)
        case .handed(let token, let report, let source):
            begin(.handed, &writer)
            writer.writeFixed(token)
            write(report, to: &writer)
            writer.write(source)
        case .watch(let slot, let version, let user, let hub, let isWatched):
            begin(.watch, &writer)
            writer.write(slot)
            writer.writeNumber(version)
            writer.write(user)
            writer.writeFixed(hub)
            writer.write(isWatched)
        case .report(let token, let report):
            begin(.report, &writer)
            writer.writeFixed(token)
            writer.writeList(report) { writer, one in write(one, to: &writer) }
        case .askVisibility(let slot, let version, let token, let user, let watchers):
            begin(.askVisibility, &writer)
            writer.write(slot)
            writer.writeNumber(version)
            writer.writeFixed(token)
            writer.write(user)
            writer.writeList(watchers) { writer, watcher in writer.write(watcher) }
        case .visibility(let token, let user, let rule, let permissions):
            begin(.visibility, &writer)
            writer.writeFixed(token)
            writer.write(user)
            writer.writeFixed(rule)
            writer.writeList(permissions) { writer, permission in
                writer.write(permission.watcher)
                writer.write(permission.isAllowed)
            }
        case .seen(let slot, let version, let seen):
            begin(.seen, &writer)
            writer.write(slot)
            writer.writeNumber(version)
            writer.writeList(seen) { writer, one in
                writer.write(one.user)
                writer.writeNumber(one.time)
            }
        case .sessionAudit(let token, let calls):
            begin(.sessionAudit, &writer)
            writer.writeFixed(token)
            writer.writeList(calls) { writer, call in
                writer.write(call.slot)
                writer.writeFixed(call.session)
            }
        case .typing(let slot, let version, let notice):
            begin(.typing, &writer)
            writer.write(slot)
            writer.writeNumber(version)
            write(notice, to: &writer)
        case .typingFor(let token, let slot, let notice):
            begin(.typingFor, &writer)
            writer.writeFixed(token)
            writer.write(slot)
            write(notice, to: &writer)
        case .clockRequest(let token, let asked):
            begin(.clockRequest, &writer)
            writer.writeFixed(token)
            writer.writeFixed(asked.nanoseconds)
        case .clockReply(let token, let asked, let answered, let wallTime):
            begin(.clockReply, &writer)
            writer.writeFixed(token)
            writer.writeFixed(asked.nanoseconds)
            writer.writeFixed(answered.nanoseconds)
            writer.writeNumber(wallTime)
        }
    }

    private static func write(_ report: PresenceMessage.Report, to writer: inout ByteWriter) {
        writer.write(report.user)
        writer.writeNumber(report.version)
        switch report.state {
        case .person(.unknown): writer.write(UInt8(0))
        case .person(.online): writer.write(UInt8(1))
        case .person(.offline(let time)):
            writer.write(UInt8(2))
            writer.writeNumber(time)
        case .group(let progress):
            writer.write(UInt8(3))
            writer.writeCount(Int(progress.members))
            write(progress.delivered, to: &writer)
            write(progress.read, to: &writer)
        }
        writer.write(report.rule != nil)
        if let rule = report.rule { writer.writeFixed(rule) }
    }

    private static func write(_ steps: [GroupProgress.Step], to writer: inout ByteWriter) {
        writer.writeList(steps) { writer, step in
            writer.writeNumber(step.upTo)
            writer.writeCount(Int(step.members))
        }
    }

    private static func write(_ notice: TypingNotice, to writer: inout ByteWriter) {
        writer.write(notice.from)
        writer.write(notice.to)
        writer.writeText(notice.group?.text ?? "")
        writer.write(notice.isRecording)
        writer.writeCounter(notice.age.nanoseconds)
        writer.writeFixed(notice.stamp.nanoseconds)
    }

    static func readPresence(from reader: inout ByteReader) throws(ByteReaderError) -> PresenceMessage {
        guard let kind = PresenceKind(rawValue: try reader.readByte()) else {
            throw .invalidValue(field: "presence kind")
        }
        switch kind {
        case .want:
            return .want(
                slot: try reader.readSlot(), user: try reader.readAddress(), shard: try reader.readID(),
                isWanted: try reader.readBool())
        case .handed:
            return .handed(
                try reader.readID(), try readReport(from: &reader), source: try reader.readUniqueID())
        case .watch:
            return .watch(
                slot: try reader.readSlot(), version: try reader.readNumber(), user: try reader.readAddress(),
                hub: try reader.readID(), isWatched: try reader.readBool())
        case .report:
            return .report(try reader.readID(), try reader.readList(readReport))
        case .askVisibility:
            return .askVisibility(
                slot: try reader.readSlot(), version: try reader.readNumber(), token: try reader.readID(),
                user: try reader.readAddress(),
                watchers: try reader.readList { reader throws(ByteReaderError) in try reader.readAddress() })
        case .visibility:
            return .visibility(
                try reader.readID(), user: try reader.readAddress(), rule: try reader.readUInt64(),
                try reader.readList { reader throws(ByteReaderError) in
                    PresenceMessage.Visibility(watcher: try reader.readAddress(), isAllowed: try reader.readBool())
                })
        case .seen:
            return .seen(
                slot: try reader.readSlot(), version: try reader.readNumber(),
                try reader.readList { reader throws(ByteReaderError) in
                    PresenceMessage.Seen(user: try reader.readAddress(), at: try reader.readWallTime())
                })
        case .sessionAudit:
            return .sessionAudit(
                try reader.readID(),
                try reader.readList { reader throws(ByteReaderError) in
                    PresenceMessage.AuditedSession(slot: try reader.readSlot(), session: try reader.readID())
                })
        case .typing:
            return .typing(
                slot: try reader.readSlot(), version: try reader.readNumber(), try readNotice(from: &reader))
        case .typingFor:
            return .typingFor(
                try reader.readID(), slot: try reader.readSlot(), try readNotice(from: &reader))
        case .clockRequest:
            return .clockRequest(try reader.readID(), asked: Instant(nanoseconds: try reader.readUInt64()))
        case .clockReply:
            return .clockReply(
                try reader.readID(), asked: Instant(nanoseconds: try reader.readUInt64()),
                answered: Instant(nanoseconds: try reader.readUInt64()),
                wallTime: try reader.readWallTime())
        }
    }

    private static func readReport(from reader: inout ByteReader) throws(ByteReaderError) -> PresenceMessage.Report {
        let user = try reader.readAddress()
        let version: SlotVersion = try reader.readNumber()
        let state: WatchedState
        switch try reader.readByte() {
        case 0: state = .unknown
        case 1: state = .person(.online)
        case 2: state = .person(.offline(lastSeen: try reader.readWallTime()))
        case 3:
            state = .group(
                GroupProgress(
                    members: try readMembers(from: &reader), delivered: try readSteps(from: &reader),
                    read: try readSteps(from: &reader)))
        default: throw .invalidValue(field: "presence state")
        }
        let rule = try reader.readBool() ? try reader.readUInt64() : nil
        return .init(user: user, version: version, state: state, rule: rule)
    }

    private static func readSteps(from reader: inout ByteReader) throws(ByteReaderError) -> [GroupProgress.Step] {
        try reader.readList(limit: GroupProgress.stepsMax) { reader throws(ByteReaderError) in
            GroupProgress.Step(upTo: try reader.readStreamNumber(), members: try readMembers(from: &reader))
        }
    }

    private static func readMembers(from reader: inout ByteReader) throws(ByteReaderError) -> UInt32 {
        UInt32(try reader.readCount(limit: Int(UInt32.max)))
    }

    private static func readNotice(from reader: inout ByteReader) throws(ByteReaderError) -> TypingNotice {
        let from = try reader.readAddress()
        let to = try reader.readAddress()
        let group: Address? = try reader.readOptionalAddress(field: "group")
        guard group == nil || group?.kind == .group else { throw .invalidValue(field: "group") }
        return TypingNotice(
            from: from, to: to, group: group, isRecording: try reader.readBool(),
            age: TimeSpan(nanoseconds: try reader.readCounter()), stamp: Instant(nanoseconds: try reader.readUInt64()))
    }
}
