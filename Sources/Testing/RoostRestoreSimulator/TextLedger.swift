import RoostCore
import RoostFrames

/// All texts of a run, and what the loss of a region may do to each. A check returns what is wrong, or `nil`.
package final class TextLedger {
    private struct Text {
        let author: Address
        let to: Address
        let readers: [Address]
        var isSent: Bool = false
        var hasLastTick: Bool = false
        /// Where a member has last got it from its group.
        var place: (key: StreamKey, number: StreamNumber)?
        var holders: Set<Address> = []
        var viewers: Set<Address> = []
        /// The readers for whom the backup must have it.
        var saved: [Address] = []
        /// The readers who need not get it.
        var excused: Set<Address> = []
        var mayRepeat: Bool = false
        var isOlderThanLoss: Bool = false

        func isOwed(to reader: Address) -> Bool { !holders.contains(reader) && !excused.contains(reader) }
    }

    private var texts: [Text] = []

    package init() {}

    /// How often a text has reached a reader only by way of a backup.
    private(set) var rescued: Int = 0
    var count: Int { texts.count }
    var lostCount: Int { texts.count { $0.holders.count < $0.readers.count } }

    /// Returns the number of a new text.
    package func write(by author: Address, to: Address, readers: [Address]) -> Int {
        texts.append(Text(author: author, to: to, readers: readers))
        return texts.count - 1
    }

    static func body(of text: Int) -> [UInt8] { Array(String(text).utf8) }

    /// The text in a message; `nil` if nobody has written it to this reader.
    func text(in message: ServerFrame.Message, for reader: Address) -> Int? {
        guard let text = Int(String(decoding: message.body, as: UTF8.self)), texts.indices.contains(text),
            texts[text].readers.contains(reader),
            message.from == (texts[text].to.isGroup ? texts[text].to : texts[text].author)
        else { return nil }
        if message.from.isGroup { texts[text].place = (message.key, message.number) }
        return text
    }

    // MARK: Backups and losses

    /// A backup begins. It may miss a group's message that is still on its way to a mailbox in the same region.
    package func beginBackup(of isInRegion: (Address) -> Bool, isStored: (StreamKey, StreamNumber, Address) -> Bool) {
        for (index, text) in texts.enumerated() {
            texts[index].saved = text.readers.filter { reader in
                guard text.to.isGroup, isInRegion(reader) else { return text.isSent }
                return text.place.map { isStored($0.key, $0.number, reader) } ?? false
            }
        }
    }

    /// The disks of a region are lost. What its nodes had not finished may come again under another number.
    package func lose(_ isInRegion: (Address) -> Bool) {
        for (index, text) in texts.enumerated() {
            texts[index].isOlderThanLoss = true
            if isInRegion(text.to), text.to.isGroup || !text.isSent { texts[index].mayRepeat = true }
        }
    }

    /// The last `sent` of the lost nodes has arrived. A text without it is still with its author.
    package func endLostTime(of isInRegion: (Address) -> Bool) {
        for (index, text) in texts.enumerated() where text.isOlderThanLoss {
            for reader in text.readers where text.isOwed(to: reader) && (isInRegion(reader) || isInRegion(text.to)) {
                if text.saved.contains(reader) {
                    rescued += isInRegion(reader) ? 1 : 0
                } else if text.isSent || text.to.isGroup && isInRegion(reader) {
                    texts[index].excused.insert(reader)
                }
            }
        }
    }

    // MARK: Checks

    package func receive(_ index: Int, by reader: Address) -> String? {
        let text: Text = texts[index]
        guard texts[index].holders.insert(reader).inserted else {
            return text.mayRepeat ? nil : "\(reader) gets \(name(index)) twice"
        }
        let isAlike: (Text) -> Bool = { $0.author == text.author && $0.to == text.to }
        // An excused text need not come, but it must not come late.
        let later: Int? = texts[(index + 1)...].firstIndex { isAlike($0) && $0.holders.contains(reader) }
        if let later, !text.mayRepeat { return "\(reader) gets \(name(index)) after text \(later)" }
        let earlier: Int? = texts[..<index].firstIndex { isAlike($0) && $0.isOwed(to: reader) }
        return earlier.map { "\(reader) gets \(name(index)), and lacks text \($0)" }
    }

    func see(_ index: Int, by reader: Address) { texts[index].viewers.insert(reader) }

    package func noteSent(_ index: Int) { texts[index].isSent = true }

    /// An author is told how many readers have a text, and how many have seen it.
    func check(_ index: Int, delivered: Int, read: Int) -> String? {
        let text: Text = texts[index]
        if read == text.readers.count { texts[index].hasLastTick = true }
        guard delivered > text.holders.count || read > text.viewers.count else { return nil }
        return "\(name(index)) counts as delivered to \(delivered) and read by \(read),"
            + " but \(text.holders.sorted()) have it and \(text.viewers.sorted()) have seen it"
    }

    /// The first text that must still be sent, arrive, or get its last tick.
    package var unfinished: String? {
        for (index, text) in texts.enumerated() {
            if !text.isSent { return "\(name(index)) is not sent" }
            if let reader = text.readers.first(where: text.isOwed) { return "\(reader) lacks \(name(index))" }
            if !text.isOlderThanLoss, !text.hasLastTick { return "\(name(index)) lacks its last tick" }
        }
        return nil
    }

    private func name(_ index: Int) -> String { "text \(index) from \(texts[index].author) to \(texts[index].to)" }
}
