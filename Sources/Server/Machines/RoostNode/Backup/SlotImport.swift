import RoostCore
import RoostRing

/// Writes saved accounts to the owners of their slot, one part after the other.
public struct SlotImport: Sendable {
    private let slot: Slot
    private let accounts: [RestoredAccount]
    /// The parts that are not confirmed yet.
    private var parts: ArraySlice<RestoredData> = []
    /// The size of the last part.
    private var bytes: Int = 0

    /// Begins to write accounts that all belong to this slot of the new ring, except for some of their parts.
    public init(_ saved: [SavedAccount], slot: Slot, restoration: Restoration, leavingOut: (Address) -> Bool) {
        self.slot = slot
        accounts = saved.map { RestoredAccount($0, restoration, leavingOut: leavingOut) }
        for account in accounts {
            if let bundle = account.bundle {
                let last: Int = makeRoom(for: bundle.body.count)
                parts[last].page.bundles.append(bundle)
            } else {
                addItems(of: account)
            }
        }
    }

    /// The next call; `nil` when a majority has everything on disk.
    public var call: BackupCall? { parts.first.map { BackupCall(slot: slot, kind: .restore($0)) } }

    /// Takes the answers to ``call``. Returns false if a part must be repeated: wait a moment for the owners' logs.
    public mutating func answered(_ answers: [BackupCall.Answer]) throws(BackupFailure) -> Bool {
        let kinds: [GatewayReply.Kind] = answers.map(\.kind)
        guard !kinds.contains(.refused(.diskFull, at: 0)) else { throw .diskFull }
        guard !kinds.isEmpty, kinds.allSatisfy({ $0 == .confirmed || $0 == .behind }), let part = parts.first else {
            throw .unexpectedAnswer
        }
        guard kinds.contains(.behind) else {
            parts.removeFirst()
            return true
        }
        // An owner has something of one of these accounts already, and must merge it.
        let packed = Set(part.page.bundles.map(\.head.whole))
        parts[parts.startIndex].page.bundles = []
        for account in accounts where packed.contains(account.whole) { addItems(of: account) }
        return false
    }

    private mutating func addItems(of account: RestoredAccount) {
        for item in account.items {
            let last: Int = makeRoom(for: item.bytes)
            parts[last].page.items.append(item)
        }
        for case (.message(let head), let body) in account.messages {
            let last: Int = makeRoom(for: body.count)
            if parts[last].runs.last?.user != head.recipient || parts[last].runs.last?.stream.key != head.key {
                let stream = GatewayReply.Fetched(key: head.key, sender: head.sender, watermark: 0, messages: [])
                parts[last].runs.append(RestoredData.Run(user: head.recipient, stream: stream))
            }
            let run: Int = parts[last].runs.count - 1
            parts[last].runs[run].stream.messages.append(.init(number: head.number, sentAt: head.sentAt, body: body))
        }
    }

    /// Returns the index of the part that takes a piece of this size.
    private mutating func makeRoom(for size: Int) -> Int {
        if parts.isEmpty || bytes >= Limits.batchBytesMax {
            parts.append(RestoredData())
            bytes = 0
        }
        // This also bounds the number of records in an owner's step.
        bytes += max(size, 256)
        return parts.endIndex - 1
    }
}
