import RoostConsensus
import RoostCore
import RoostRegisters

/// A part of a slot's accounts, as a majority of its owners has them. It contains every decided value, or a newer one
/// that may not be decided yet.
public struct AccountPage: Equatable, Sendable {
    /// The values of accounts and of the parts that a list shows. None is empty.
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

    package static func lists(_ key: Address) -> Bool {
        key.kind == .user || key.user(ofPart: .created) != nil || key.user(ofPart: .signOnLedger) != nil
    }
}

/// A listing uses the request that copies a slot, with a cursor that no copy has. A node of an older release ignores
/// the mark and sends all of the slot's items, which costs more and gives the same list.
extension CopyCursor {
    private static let listingMark = StreamKey(device: 0, stream: 1)

    package init(listingAfter address: Address?) {
        // The register of a mobile number sorts before every user.
        let start: Address = address ?? .claim(mobile: "")
        self.init(user: start, part: .lastSeen, key: CopyCursor.listingMark, reader: start)
    }

    package var isOfListing: Bool { part == .lastSeen && key == CopyCursor.listingMark }
}
