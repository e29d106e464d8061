import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters
import RoostServerCore

/// What other owners, backups and listings get of the accounts in memory: pages and digests.
extension AccountTable {
    /// Adds the items of these addresses after the cursor, until the page is full.
    func fill(_ page: inout CopyPage, bytes: inout Int, from users: [Address], after cursor: CopyCursor?) {
        for user in users {
            if let cursor, user < cursor.user { continue }
            for item in pieces(of: user, after: cursor?.user == user ? cursor : nil) {
                guard bytes < CopyPage.bytesMax else { return page.next = page.items.last?.cursor }
                addMark(of: user, to: &page)
                page.items.append(item)
                bytes += item.bytes
            }
        }
    }

    func pieces(of user: Address, after cursor: CopyCursor?, isDigest: Bool = false) -> [CopyItem] {
        self[user]?.pieces(after: cursor, limits: limits, isDigest: isDigest) ?? []
    }

    /// Puts a user's mark before all items of a page. An owner with an older mark might drop them.
    private func addMark(of address: Address, to page: inout CopyPage) {
        guard homeMark(of: address.whole) != nil,
            case let key = address.whole.part(.home), let state = self.register(key)?.durable,
            !page.items.contains(.register(key, state))
        else { return }
        page.items.insert(.register(key, state), at: 0)
    }

    /// A page of a leaving user. The log keeps its order, so with the fence, all that came before is on disk.
    func export(_ user: Address, move: UInt64, after cursor: CopyCursor?) -> GatewayReply.Kind {
        guard let mark = homeMark(of: user), mark.stage == .leaving, mark.version == move,
            let durable = register(user.part(.home))?.durable.value, HomeMark(stored: durable) == mark
        else { return .behind }
        var (page, bytes): (CopyPage, Int) = (CopyPage(items: [], next: nil), 0)
        fill(&page, bytes: &bytes, from: addresses(of: user), after: cursor)
        return .page(page)
    }

    /// Whether this is a part of the copy of an arriving user.
    func isArriving(_ data: RestoredData) -> Bool {
        let wholes = Set(data.merged.map(\.whole))
        return data.page.bundles.isEmpty && wholes.count == 1
            && wholes.allSatisfy { homeMark(of: $0)?.stage == .arriving }
    }

    /// The digest of an account in memory; 0 if it has no data. A full one covers everything that a copy would bring.
    func digest(of whole: Address, isFull: Bool) -> UInt64 {
        var digest = SlotDigest()
        for address in addresses(of: whole) {
            for item in pieces(of: address, after: nil, isDigest: !isFull) {
                digest.add(item)
                if isFull, case .register(_, let state) = item { digest.add(state.promised) }
            }
        }
        return digest.value ^ SlotDigest().value
    }

    /// How many addresses one step looks at.
    private static let listedAddressesMax = 512

    func accountPage(of slot: Slot, after address: Address, upTo end: Address?) -> CopyPage {
        let rest: ArraySlice<Address> = users(of: slot).drop { $0 <= address }.prefix { $0 <= end ?? $0 }
        var page = CopyPage(items: [], next: nil)
        var bytes = 0
        for key in rest.prefix(AccountTable.listedAddressesMax) where bytes < CopyPage.bytesMax {
            page.next = key == rest.last ? nil : CopyCursor(listingAfter: key)
            guard AccountPage.lists(key), let state = self.register(key)?.durable else { continue }
            page.items.append(.register(key, state))
            bytes += 128 + state.value.count
        }
        page.next = page.next ?? end.map { CopyCursor(listingAfter: $0) }
        return page
    }
}
