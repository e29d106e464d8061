import RoostConsensus
import RoostCore
import RoostMessages
import RoostRing

/// A saved account as the new cluster gets it: its copies merged, and ready for devices that are ahead of it.
struct RestoredAccount: Sendable {
    /// Added to each ballot, so that a saved register wins against the few that an empty cluster has written.
    private static let rounds: UInt64 = 1 << 20

    private let saved: SavedAccount
    private(set) var items: [CopyItem]
    private(set) var messages: [SavedAccount.Record] = []

    var whole: Address { saved.whole }

    init(_ saved: SavedAccount, _ restoration: Restoration) {
        self.saved = saved
        items = DetachedAccount(saved.whole, records: saved.records).items
        Resumption.adjust(&items, of: saved.whole, restoration: restoration)
        items = items.compactMap(RestoredAccount.outbidding)
        for case .stream(let user, let copy) in items {
            messages += copy.pending.compactMap { saved.message(.init(user: user, key: copy.key, number: $0)) }
        }
    }

    /// A promise without a value is left out.
    private static func outbidding(_ item: CopyItem) -> CopyItem? {
        guard case .register(let key, let state) = item else { return item }
        guard state.accepted != .zero || !state.value.isEmpty else { return nil }
        return .register(key, state.decided(above: state.promised, by: rounds))
    }

    /// The account as one record, which an owner logs unread. `nil` if it is too large, or has many messages that it
    /// should share with other members. A group has none, because its sequencer must look at it.
    var bundle: CopyPage.Bundle? {
        var sharedBytes: Int = 0
        for case (.message(let head), let body) in messages where head.sender.isGroup { sharedBytes += body.count }
        guard !items.isEmpty, !saved.whole.isGroup, sharedBytes <= BundleDraft.copiedBytesMax else { return nil }
        let records: [SavedAccount.Record] = items.flatMap(\.records).map { ($0, []) }
        return DetachedAccount(saved.whole, records: records + messages, besides: saved.sections).bundle
    }
}
