import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters
import RoostServerCore

/// An account in a backup: log records that refer to no other record. They may come from several owners, and a replay
/// merges them. Every later release reads the log's records, and so it reads these.
public struct SavedAccount: Sendable {
    typealias Record = (record: ReplicaRecord, body: [UInt8])

    struct MessageKey: Hashable, Sendable {
        let user: Address
        let key: StreamKey
        let number: StreamNumber
    }

    private static let format: UInt8 = 1

    /// The user, group or claim.
    public let whole: Address
    private(set) var records: [Record] = []
    /// The index of each message's record.
    private var messages: [MessageKey: Int] = [:]
    /// What its bundles have besides records.
    private(set) var sections: [AccountBundle.Section] = []

    init(_ whole: Address) { self.whole = whole }

    /// Decodes an account, and replaces its bundles by their records.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        guard try reader.readByte() == SavedAccount.format else { throw .invalidValue(field: "format of an account") }
        whole = try reader.readAddress()
        for _ in 0..<(try reader.readCount(limit: bytes.count)) {
            let record = try ReplicaRecord(
                kind: try reader.readByte(), head: try reader.readBytes(limit: AccountBundle.bytesMax))
            if case .bundle = record {
                try unpack(try reader.readBytes(limit: AccountBundle.bytesMax))
            } else {
                guard record.user?.whole == whole else { throw .invalidValue(field: "record of an account") }
                add(record, body: try reader.readBytes(limit: MessageContent.bytesMax))
            }
        }
        try reader.finish()
    }

    private mutating func unpack(_ body: [UInt8]) throws(ByteReaderError) {
        guard let bundle = AccountBundle(of: whole, read: body) else { throw .invalidValue(field: "bundle") }
        sections += bundle.sections
        for item in bundle.sections.flatMap(\.items) {
            switch item.body {
            case .none: add(item.record)
            case .inside(let range): add(item.record, body: Array(body[range]))
            case .outside: throw .invalidValue(field: "reference to a log")
            }
        }
    }

    /// Encodes the account. One without records has no bytes.
    public func encode() -> [UInt8] {
        guard !records.isEmpty else { return [] }
        var writer = ByteWriter(capacity: records.reduce(0) { $0 + $1.body.count + 128 })
        writer.write(SavedAccount.format)
        writer.write(whole)
        writer.writeCount(records.count)
        for (record, body) in records { SavedAccount.write(record, body: body, to: &writer) }
        return writer.bytes
    }

    /// Appends records to an encoded account. Its bundles stay packed, because they hold more than their records.
    static func adding(_ records: [ReplicaRecord], to bytes: [UInt8]?, of whole: Address) throws(ByteReaderError)
        -> [UInt8]
    {
        var writer = ByteWriter()
        writer.write(SavedAccount.format)
        writer.write(whole)
        var rest = ByteReader(bytes.map { Array($0.dropFirst(writer.bytes.count)) } ?? [0])
        writer.writeCount(try rest.readCount(limit: rest.left) + records.count)
        writer.writeRaw(try rest.readRaw(rest.left))
        for record in records { write(record, body: [], to: &writer) }
        return writer.bytes
    }

    private static func write(_ record: ReplicaRecord, body: [UInt8], to writer: inout ByteWriter) {
        let logged: LogRecord = record.logRecord(slot: Slot(0))
        writer.write(logged.kind)
        writer.writeBytes(logged.head)
        writer.writeBytes(body)
    }

    mutating func add(_ record: ReplicaRecord, body: [UInt8] = []) {
        if case .message(let head) = record {
            let name = MessageKey(user: head.recipient, key: head.key, number: head.number)
            guard !hasMessage(name) else { return }
            messages[name] = records.count
        }
        records.append((record, body))
    }

    func hasMessage(_ name: MessageKey) -> Bool { messages[name] != nil }

    func message(_ name: MessageKey) -> Record? { messages[name].map { records[$0] } }

    /// The latest of a register's saved states.
    func register(_ key: Address) -> RegisterState {
        var state = RegisterState()
        for case .register(key, let copy) in records.lazy.map(\.record) { state = state.merged(with: copy) }
        return state
    }

    /// The latest saved value of a register.
    public func value(at key: Address) -> [UInt8] { register(key).value }

    var homeMark: HomeMark? { whole.kind == .claim ? nil : HomeMark(stored: register(whole.part(.home)).value) }

    /// What a decoded account contains. A user who is deleted, or has left the region, does not count.
    public var counts: (users: Int, groups: Int, messages: Int) {
        let state: RegisterState = register(whole)
        if homeMark?.stage == .gone { return (0, 0, 0) }
        let isUser: Bool = whole.kind == .user && Account(stored: state.value)?.state.isDeleted == false
        return (isUser ? 1 : 0, whole.isGroup && !state.value.isEmpty ? 1 : 0, messages.count)
    }
}

extension CopyItem {
    /// The records that a replay turns into this item, except for those of messages.
    var records: [ReplicaRecord] {
        switch self {
        case .register(let key, let state):
            return [.register(key: key, state)]
        case .receipt(let receipt):
            return [.receipt(receipt)]
        case .lastSeen(let user, let time):
            return [.lastSeen(user, at: time)]
        case .stream(let user, let copy):
            let lost: [ReplicaRecord] = copy.lost.map {
                .lost(ReplicaRecord.Loss(user: user, sender: copy.sender, key: copy.key, from: $0.from, upTo: $0.upTo))
            }
            return lost + copy.watermarks.map { copy.record(of: $0, for: user) }
        }
    }
}

extension StreamCopy {
    func record(of mark: Watermark, for user: Address) -> ReplicaRecord {
        var record = ReplicaRequest.Acknowledge(user: user, by: mark.reader, key: key, sender: sender, upTo: mark.upTo)
        if mark.reader == .deleted { record.lastSentAtSeconds = lastSentAtSeconds }
        return .watermark(record)
    }
}
