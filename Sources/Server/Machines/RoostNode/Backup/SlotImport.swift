import RoostCore
import RoostMessages
import RoostRing

/// Writes saved accounts to the owners of their slot, one part after the other.
public struct SlotImport: Sendable {
    private let slot: Slot
    private let accounts: [RestoredAccount]
    private var output = RestoredParts()

    /// Begins to write accounts that all belong to this slot of the new ring.
    public init(_ saved: [SavedAccount], slot: Slot, restoration: Restoration) {
        self.slot = slot
        accounts = saved.map { RestoredAccount($0, restoration) }
        for account in accounts {
            if let bundle = account.bundle {
                output.add(bundle)
            } else {
                addItems(of: account)
            }
        }
    }

    /// The next call; `nil` when a majority has everything on disk.
    public var call: BackupCall? { output.parts.first.map { BackupCall(slot: slot, kind: .restore($0)) } }

    /// Takes the answers to ``call``. Returns false if a part must be repeated: wait a moment for the owners' logs.
    public mutating func answered(_ answers: [BackupCall.Answer]) throws(BackupFailure) -> Bool {
        let kinds: [GatewayReply.Kind] = answers.map(\.kind)
        guard !kinds.contains(.refused(.diskFull, at: 0)) else { throw .diskFull }
        guard !kinds.isEmpty, kinds.allSatisfy({ $0 == .confirmed || $0 == .behind }), let part = output.parts.first
        else {
            throw .unexpectedAnswer
        }
        guard kinds.contains(.behind) else {
            output.parts.removeFirst()
            return true
        }
        // An owner has something of one of these accounts already, and must merge it.
        let packed = Set(part.page.bundles.map(\.head.whole))
        output.parts[0].page.bundles = []
        for account in accounts where packed.contains(account.whole) { addItems(of: account) }
        return false
    }

    private mutating func addItems(of account: RestoredAccount) {
        for item in account.items { output.add(item) }
        for case (.message(let head), let body) in account.messages {
            let message = GatewayReply.Fetched.Message(number: head.number, sentAt: head.sentAt, body: body)
            output.add(message, of: head.key, from: head.sender, to: head.recipient)
        }
    }
}
