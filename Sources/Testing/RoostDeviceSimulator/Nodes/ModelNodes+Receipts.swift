import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters

/// Receipts, and the ways in which a message leaves a mailbox without being delivered.
extension ModelNodes {
    /// How far a person has come in a stream.
    struct Progress: Sendable {
        let reader: Address
        let sender: Address
        var receipt: StreamReceipt
    }

    mutating func acknowledge(_ key: StreamKey, upTo: StreamNumber, by token: AccessToken) {
        guard let sender = mailboxes[token.device]?.first(where: { $0.key == key })?.from else { return }
        mailboxes[token.device]?.removeAll { $0.key == key && $0.number <= upTo }
        advance(key, from: sender, of: Address(token.user)) { $0.deliveredUpTo = max($0.deliveredUpTo, upTo) }
    }

    mutating func read(_ key: StreamKey, from sender: Address, upTo: StreamNumber, by token: AccessToken) {
        advance(key, from: sender, of: Address(token.user)) {
            ($0.deliveredUpTo, $0.readUpTo) = (max($0.deliveredUpTo, upTo), max($0.readUpTo, upTo))
        }
        for index in connected(Address(token.user)) where connections[index].token.device != token.device {
            write(.read(from: sender, key, upTo: upTo), to: index)
        }
    }

    func receipt(of reader: Address, _ key: StreamKey) -> StreamReceipt? {
        progress.first { $0.reader == reader && $0.receipt.key == key }?.receipt
    }

    /// All receipts come again with each connection, and before the backlog: that is the worst order for a client.
    mutating func writeReceipts(to index: Int) {
        let user = Address(connections[index].token.user)
        for entry in progress where entry.sender == user { write(.receipt(entry.receipt), to: index) }
        for group in groups.keys.sorted() { writeProgress(of: group, to: index) }
    }

    private mutating func advance(
        _ key: StreamKey, from sender: Address, of reader: Address, _ change: (inout StreamReceipt) -> Void
    ) {
        guard !key.isCopy else { return }
        let known = progress.firstIndex { $0.reader == reader && $0.receipt.key == key }
        let index = known ?? progress.count
        if known == nil {
            let receipt = StreamReceipt(reader: reader, key: key, deliveredUpTo: 0, readUpTo: 0)
            progress.append(Progress(reader: reader, sender: sender, receipt: receipt))
        }
        let before = progress[index].receipt
        change(&progress[index].receipt)
        guard progress[index].receipt != before else { return }
        for connection in connected(sender) { write(.receipt(progress[index].receipt), to: connection) }
        for connection in connections.indices where connections[connection].isWelcomed {
            writeProgress(of: sender, to: connection)
        }
    }

    private mutating func writeProgress(of address: Address, to index: Int) {
        guard let group = groups[address], group.contains(Address(connections[index].token.user)) else { return }
        let receipts = group.presentMembers.map { receipt(of: $0.address, .ofGroup(address, since: $0.since)) }
        let counts = GroupProgress(
            delivered: receipts.map { $0?.deliveredUpTo ?? 0 }, read: receipts.map { $0?.readUpTo ?? 0 })
        write(.groupReceipt(group: address, counts), to: index)
    }

    private func connected(_ user: Address) -> [Int] {
        connections.indices.filter { connections[$0].isWelcomed && Address(connections[$0].token.user) == user }
    }

    // MARK: Losses

    /// Replaces the messages whose lifetime has ended by notices.
    mutating func expire() {
        let wall = wall
        for (user, listed) in devices.sorted(by: { $0.key < $1.key }) {
            for device in listed {
                for (index, message) in mailboxes[device, default: []].enumerated() {
                    let seconds = UInt64(message.content.header.lifetimeSeconds)
                    guard seconds > 0, message.sentAt + .seconds(seconds) <= wall else { continue }
                    mailboxes[device]?[index].content = .expired
                    drop(message, of: user)
                }
            }
        }
    }

    /// Tells the sender of a message that no device has stored.
    mutating func drop(_ message: ServerFrame.Message, of user: Address) {
        guard !message.from.isGroup, let run = NumberRuns.Run(from: message.number, upTo: message.number) else {
            return
        }
        advance(message.key, from: message.from, of: user) {
            if $0.deliveredUpTo < message.number { _ = $0.expired.insert(run) }
        }
    }
}
