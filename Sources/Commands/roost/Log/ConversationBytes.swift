import RoostCore
import RoostMessages
import RoostServerCore

/// What a node's log contains of a conversation between two people: live records, and dead ones that are not cleaned up
/// yet.
struct ConversationBytes: Codable {
    /// A number of records and the size of their heads and bodies.
    struct Amount: Codable {
        var records = 0
        var bytes = 0

        mutating func add(_ size: Int) {
            records += 1
            bytes += size
        }
    }

    /// The two people.
    let between: [String]
    /// Messages that wait for a device of one of the two.
    var messages = Amount()
    /// Receipts: how far one has received and read the other's messages.
    var receipts = Amount()
    /// Marks: how far streams are stored, skipped or erased. They hold numbers only, and keep late copies out.
    var marks = Amount()
    /// Records that are no longer needed.
    var dead = Amount()

    /// Counts the records of two people.
    /// - Parameters:
    ///   - left: one of them.
    ///   - right: the other.
    ///   - found: the mailbox records of both.
    init(of left: Address, _ right: Address, _ found: [MailboxRecords.Found]) {
        between = [left.text, right.text]
        // A copy names only its own user. Its stream key follows from the stream that it copies.
        var copies: Set<StreamKey> = []
        for case (let sender, let recipient, let key?) in found.map({ ConversationBytes.stream($0.record) })
        where [left, right].contains(sender) && [left, right].contains(recipient) && !key.isCopy {
            copies.insert(.copy(of: key.device, to: recipient, stream: key.stream))
        }
        for (record, bytes, isLive) in found {
            guard case (let sender, let recipient, let key?) = ConversationBytes.stream(record),
                sender != recipient || left == right || copies.contains(key),
                [left, right].contains(sender), [left, right].contains(recipient)
            else { continue }
            guard isLive else {
                dead.add(bytes)
                continue
            }
            switch record {
            case .message: messages.add(bytes)
            case .receipt(let receipt)
            where receipt.progress.roseAt > 0 || !receipt.progress.expired.isEmpty:
                receipts.add(bytes)
            default: marks.add(bytes)
            }
        }
    }

    /// The sender, the recipient and the stream of a record; no stream if the record is not about one.
    private static func stream(_ record: ReplicaRecord) -> (sender: Address, recipient: Address, key: StreamKey?) {
        switch record {
        case .message(let head): (head.sender, head.recipient, head.key)
        case .watermark(let watermark): (watermark.sender, watermark.user, watermark.key)
        case .receipt(let receipt): (receipt.user, receipt.reader, receipt.key)
        case .lost(let loss): (loss.sender, loss.user, loss.key)
        case .register(let key, _), .lastSeen(let key, _): (key, key, nil)
        case .fanOut(let head), .sharing(let head, _): (head.group, head.group, nil)
        case .merged, .restored, .bundle: (Address(group: 0), Address(group: 0), nil)
        }
    }

    /// The counts as text for people.
    var text: String {
        func line(_ amount: Amount, _ name: String) -> String { "  \(amount.records) \(name), \(amount.bytes) bytes" }
        return
            ([
                "\(between.joined(separator: " and ")):", line(messages, "messages waiting for a device"),
                line(receipts, "receipts"), line(marks, "marks of what is stored or erased"),
                line(dead, "dead records not cleaned up yet"),
            ]).joined(separator: "\n")
    }
}
