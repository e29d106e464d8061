import RoostConsensus
import RoostCore
import RoostRegisters
import RoostRing

/// A part of a slot's accounts, as a majority of its owners has them. It contains every decided value, or a newer one
/// that may not be decided yet.
public struct AccountPage: Equatable, Sendable {
    /// The values of accounts and of their creation parts. None is empty.
    public let values: [Address: [UInt8]]
    /// The address after which the next page begins; `nil` after the last page.
    public let next: Address?

    /// Merges the owners' pages. They may end at different places, and only the shortest is covered by all.
    public init(_ pages: [CopyPage]) {
        let end: Address? = pages.compactMap { $0.next?.user }.min()
        var states: [Address: RegisterState] = [:]
        for case .register(let key, let state) in pages.flatMap(\.items) where AccountPage.lists(key) {
            if key <= end ?? key { states[key] = states[key]?.merged(with: state) ?? state }
        }
        values = states.compactMapValues { $0.value.isEmpty ? nil : $0.value }
        next = end
    }

    fileprivate static func lists(_ key: Address) -> Bool {
        key.kind == .user || key.user(ofPart: .created) != nil
    }
}

/// A listing uses the request that copies a slot, with a cursor that no copy has. A node of an older release ignores
/// the mark and sends all of the slot's items, which costs more and gives the same list.
extension CopyCursor {
    private static let listingMark = StreamKey(device: 0, stream: 1)

    init(listingAfter address: Address?) {
        // The register of a mobile number sorts before every user.
        let start: Address = address ?? .claim(mobile: "")
        self.init(user: start, part: .lastSeen, key: CopyCursor.listingMark, reader: start)
    }

    var isOfListing: Bool { part == .lastSeen && key == CopyCursor.listingMark }
}

extension ReplicaMachine {
    /// How many addresses one step looks at.
    private static let listedAddressesMax = 512
    /// How many accounts one page may have to load.
    private static let listedBundlesMax = 64

    /// The accounts with a bundle that the next page needs, and where it ends if there are more.
    func listedBundles(of slot: Slot, after address: Address) -> (wholes: [Address], end: Address?) {
        let rest: ArraySlice<BundleIndex.Row> = bundles.rows(of: slot, from: address)
        let next: [Address] = rest.prefix(ReplicaMachine.listedBundlesMax).map(\.whole)
        // `bob/created` comes after `bob-x`.
        let begun: [Address] = (1..<address.length).compactMap { Address(String(address.text.prefix($0))) }
        return (begun + next, rest.count > next.count ? next.last : nil)
    }

    func accountPage(of slot: Slot, after address: Address) -> CopyPage {
        let end: Address? = listedBundles(of: slot, after: address).end
        let rest: ArraySlice<Address> = users(of: slot).drop { $0 <= address }.prefix { $0 <= end ?? $0 }
        var page = CopyPage(items: [], next: nil)
        var bytes = 0
        for key in rest.prefix(ReplicaMachine.listedAddressesMax) where bytes < CopyPage.bytesMax {
            page.next = key == rest.last ? nil : CopyCursor(listingAfter: key)
            guard AccountPage.lists(key), let state = registers[key]?.durable else { continue }
            page.items.append(.register(key, state))
            bytes += 128 + state.value.count
        }
        page.next = page.next ?? end.map { CopyCursor(listingAfter: $0) }
        return page
    }
}

extension GatewayMachine {
    /// Starts a request of the shell. A listing and a backup name their slot, and all others name a mailbox.
    mutating func start(_ request: MailboxRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        if case .backup(let call) = request { return relay(call, token: token, now: now, into: &actions) }
        let caller = GatewayCall.mailbox(MailboxQuestion(request), token: token)
        guard case .accounts(let slot, _) = request else { return call(caller, now: now, into: &actions) }
        stepCalls(now: now, into: &actions) { calls, output in
            calls.start(
                slot, slot: slot, goal: .quorum, for: caller, timeout: GatewayMachine.operationDeadline, now: now,
                into: &output)
        }
    }
}
