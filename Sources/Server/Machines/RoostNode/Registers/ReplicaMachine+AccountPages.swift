import RoostConsensus
import RoostCore
import RoostMessages
import RoostRing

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
