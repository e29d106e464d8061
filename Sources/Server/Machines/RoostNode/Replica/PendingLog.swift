import OrderedCollections
import RoostCore
import RoostMessages
import RoostServerCore

/// Where the log has a body: as that of a record, or as a part of it.
struct BodyPlace: Hashable, Sendable {
    let location: LogLocation
    let range: Range<Int>?

    init(_ location: LogLocation, range: Range<Int>? = nil) { (self.location, self.range) = (location, range) }
}

/// Identifies a maximum that is logged each time it rises.
enum Mark: Hashable, Sendable {
    /// A reader's position in a stream of the user's mailbox.
    case watermark(Address, StreamKey, StreamReader)
    /// A reader's position in a stream that the user sent.
    case receipt(Address, StreamKey, reader: Address)
    /// The run of lost numbers in a stream that begins at this number.
    case lost(Address, StreamKey, from: StreamNumber)
    /// When a device of the user was last active.
    case lastSeen(Address)

    /// The mark in a record; `nil` for other records.
    init?(_ record: ReplicaRecord) {
        switch record {
        case .watermark(let watermark): self = .watermark(watermark.user, watermark.key, watermark.reader)
        case .receipt(let receipt): self = .receipt(receipt.user, receipt.key, reader: receipt.reader)
        case .lost(let loss): self = .lost(loss.user, loss.key, from: loss.from)
        case .lastSeen(let user, _): self = .lastSeen(user)
        case .message, .register, .merged, .restored, .fanOut, .sharing, .bundle: return nil
        }
    }

    var user: Address {
        switch self {
        case .watermark(let user, _, _), .receipt(let user, _, reader: _), .lost(let user, _, from: _),
            .lastSeen(let user):
            user
        }
    }
}

/// A replica's work with its log: the appends and reads that are not answered, and the records that wait for room.
///
/// A risen mark makes other records dead: its own previous one, and messages that every device has stored. They must
/// not disappear before the log has the new mark. The log may refuse it when its queue is full. Therefore all waiting
/// marks are logged before a segment or a slot copy is dropped. A refusal is reported before any other event reaches
/// the machine.
package struct PendingLog: Sendable {
    /// A read that the log has not answered.
    private struct Read: Sendable {
        let purpose: ReadPurpose
        /// For each body: which record of the answer has it, and where.
        let parts: [(record: Int, range: Range<Int>?)]

        func bodies(in records: [[UInt8]?]) -> [[UInt8]?] {
            parts.map { part in
                guard part.record < records.count, let record = records[part.record] else { return nil }
                guard let range = part.range else { return record }
                return range.upperBound <= record.count ? Array(record[range]) : nil
            }
        }
    }

    /// How many waiting marks are logged after each successful append.
    private static let marksAtOnce = 32

    /// What to do when an append completes, by token.
    private var appends: [UInt64: AppendPurpose] = [:]
    private var reads: [UInt64: Read] = [:]
    private var nextToken: UInt64 = 1
    /// Moves that the log refused, to be retried after a successful append.
    private var stalledRelocations: [Relocation] = []
    /// Marks that the log refused. Their current values are logged after the next successful append.
    private var stalledMarks: OrderedSet<Mark> = []
    /// The marks of the list that is being handled.
    private var gathered: [(record: ReplicaRecord, slot: Slot)]?
    /// Receipts that some device has confirmed, where the log does not have the confirmation yet.
    private var unloggedReceipts = DenseTable<Mark, Void>()
    /// Appends with lower tokens may be in damaged bytes, although the log has not answered them yet.
    private var firstTokenAfterDamage: UInt64 = 0
    private var suspects: Int = 0

    package init() {}

    var appendCount: Int { appends.count }

    var hasUnloggedReceipts: Bool { !unloggedReceipts.isEmpty }

    /// Whether an append from before the latest report of damage is not answered.
    var hasSuspects: Bool { suspects > 0 }

    /// Whether records wait for room in the log's queue.
    package var isStalled: Bool { !stalledRelocations.isEmpty || !stalledMarks.isEmpty }

    /// The accounts with an append or a read that the log has not answered.
    var wholesInUse: Set<Address> {
        Set((appends.values.flatMap(\.subjects) + reads.values.flatMap(\.purpose.subjects)).map(\.whole))
    }

    mutating func newToken() -> UInt64 {
        defer { nextToken += 1 }
        return nextToken
    }

    // MARK: Appending and reading

    mutating func append(
        _ records: [LogRecord], isDurable: Bool = true, for purpose: AppendPurpose, into actions: inout [ShardAction]
    ) {
        let token: UInt64 = newToken()
        appends[token] = purpose
        actions.append(.append(records, isDurable: isDurable, token: token))
    }

    mutating func append(_ relocation: Relocation, into actions: inout [ShardAction]) {
        append(relocation.copies, for: .moved(relocation), into: &actions)
    }

    /// Ends an append that the log has written or refused.
    mutating func endAppend(_ token: UInt64) -> AppendPurpose? {
        if isSuspect(token), appends.index(forKey: token) != nil { suspects -= 1 }
        return appends.removeValue(forKey: token)
    }

    /// Call it when damage is reported. That can overtake the log's answer for the same bytes.
    mutating func suspectOpenAppends() { (firstTokenAfterDamage, suspects) = (nextToken, appends.count) }

    func isSuspect(_ token: UInt64) -> Bool { token < firstTokenAfterDamage }

    /// Asks the log for bodies. Each record is read once.
    mutating func read(_ places: [BodyPlace], for purpose: ReadPurpose, into actions: inout [ShardAction]) {
        var records: OrderedSet<LogLocation> = []
        let token: UInt64 = newToken()
        reads[token] = Read(purpose: purpose, parts: places.map { (records.append($0.location).index, $0.range) })
        actions.append(.read(records.elements, token: token))
    }

    /// Ends a read, and returns the bodies that it asked for.
    mutating func endRead(_ token: UInt64, records: [[UInt8]?]) -> (purpose: ReadPurpose, bodies: [[UInt8]?])? {
        reads.removeValue(forKey: token).map { ($0.purpose, $0.bodies(in: records)) }
    }

    // MARK: Marks

    /// Logs a risen mark. It is not synced by itself, but with the next durable append.
    package mutating func logMark(
        _ record: ReplicaRecord, slot: Slot, _ accounts: inout AccountTable, into actions: inout [ShardAction]
    ) {
        guard gathered?.append((record, slot)) == nil else { return }
        guard stalledMarks.isEmpty else { return logMarks([(record, slot)], &accounts, into: &actions) }
        append([record.logRecord(slot: slot)], isDurable: false, for: .marks([record]), into: &actions)
    }

    /// Keeps marks until `logGathered`, in the same step. Nothing else may be logged meanwhile.
    package mutating func gatherMarks() { gathered = [] }

    /// Logs them all or none, because the machine learns of a refusal only after the step.
    package mutating func logGathered(_ accounts: inout AccountTable, into actions: inout [ShardAction]) {
        logMarks(gathered.take() ?? [], &accounts, into: &actions)
    }

    /// Logs marks of one slot in portions.
    mutating func logMarks(
        _ records: [ReplicaRecord], of slot: Slot, _ accounts: inout AccountTable, into actions: inout [ShardAction]
    ) {
        for start in stride(from: 0, to: records.count, by: PendingLog.marksAtOnce) {
            logMarks(records[start...].prefix(PendingLog.marksAtOnce).map { ($0, slot) }, &accounts, into: &actions)
        }
    }

    /// Logs marks in one append: all or none.
    private mutating func logMarks(
        _ marks: [(record: ReplicaRecord, slot: Slot)], _ accounts: inout AccountTable,
        into actions: inout [ShardAction]
    ) {
        guard !marks.isEmpty, gathered?.append(contentsOf: marks) == nil else { return }
        let marks = takeStalledLosses(of: marks.lazy.map(\.record), &accounts) + marks
        let records: [LogRecord] = marks.map { $0.record.logRecord(slot: $0.slot) }
        append(records, isDurable: false, for: .marks(marks.map(\.record)), into: &actions)
    }

    // MARK: Waiting for room

    /// Keeps a move that the log cannot take now.
    mutating func stall(_ relocation: Relocation) { stalledRelocations.append(relocation) }

    /// Keeps the marks of refused records, to log them after the next successful append.
    package mutating func stallMarks(of records: [ReplicaRecord]) {
        stalledMarks.append(contentsOf: records.lazy.compactMap { Mark($0) })
    }

    /// Retries some of the records that had to wait, the marks with their current values.
    package mutating func logStalled(_ accounts: inout AccountTable, into actions: inout [ShardAction]) {
        if let relocation = stalledRelocations.popLast() { append(relocation, into: &actions) }
        guard !stalledMarks.isEmpty else { return }
        let marks = Array(stalledMarks.prefix(PendingLog.marksAtOnce))
        stalledMarks.subtract(marks)
        logMarks(marks.compactMap { accounts.current($0) }, &accounts, into: &actions)
    }

    /// Removes and returns waiting losses of streams whose watermarks are in these records. They must be logged
    /// together. When the watermark rises, messages above the loss are dropped. If only the watermark survived a
    /// restart, the lost messages would look stored.
    mutating func takeStalledLosses(
        of records: some Collection<ReplicaRecord>, _ accounts: inout AccountTable
    ) -> [(record: ReplicaRecord, slot: Slot)] {
        guard !stalledMarks.isEmpty else { return [] }
        let losses = stalledMarks.filter { mark in
            guard case .lost(let user, let key, from: _) = mark else { return false }
            return records.contains { record in
                guard case .watermark(let watermark) = record else { return false }
                return watermark.user == user && watermark.key == key
            }
        }
        stalledMarks.subtract(losses)
        return losses.compactMap { accounts.current($0) }
    }

    /// Removes and returns all waiting marks, of one slot or of all, with their current values. The caller logs them
    /// with something else. Marks in pending appends were accepted by the log and come before whatever is logged next.
    mutating func takeStalledMarks(
        of slot: Slot? = nil, _ accounts: inout AccountTable
    ) -> [(record: ReplicaRecord, slot: Slot)] {
        guard !stalledMarks.isEmpty else { return [] }
        let marks = slot.map { slot in stalledMarks.filter { accounts[$0.user]?.slot == slot } } ?? stalledMarks
        stalledMarks.subtract(marks)
        return marks.compactMap { accounts.current($0) }
    }

    // MARK: Receipts

    /// Notes that a device knows a receipt.
    mutating func noteUnlogged(_ receipt: Mark) { unloggedReceipts[receipt] = () }

    /// A receipt's current value, for a record that is about to be written.
    mutating func latest(_ receipt: ReplicaRequest.Receipt, _ accounts: inout AccountTable) -> ReplicaRequest.Receipt? {
        let mark = Mark.receipt(receipt.user, receipt.key, reader: receipt.reader)
        guard case .receipt(let latest) = accounts.current(mark)?.record else { return nil }
        if unloggedReceipts.index(forKey: mark) != nil { unloggedReceipts.removeValue(forKey: mark) }
        return latest
    }

    /// Logs a portion of the knowledge of devices that no other record has taken along.
    mutating func logUnloggedReceipts(_ accounts: inout AccountTable, into actions: inout [ShardAction]) {
        let marks = Array(unloggedReceipts.keys.suffix(16 * PendingLog.marksAtOnce))
        for mark in marks { unloggedReceipts.removeValue(forKey: mark) }
        for start in stride(from: 0, to: marks.count, by: PendingLog.marksAtOnce) {
            let portion = marks[start...].prefix(PendingLog.marksAtOnce).compactMap { accounts.current($0) }
            logMarks(portion, &accounts, into: &actions)
        }
    }
}
