import RoostCore
import RoostMessages
import RoostTransport

/// Lists the addresses of one region, also those of which only a part is left.
package struct AccountWalk: Sendable {
    private static let pagesMax: Int = 64

    private let mailboxes: any MailboxService
    private let slotCount: Int

    package init(mailboxes: any MailboxService, slotCount: SlotCount) {
        (self.mailboxes, self.slotCount) = (mailboxes, slotCount.value)
    }

    /// One page, and the cursor of the next. The first has the cursor 0. Throws if a slot has no majority.
    package func page(at cursor: Int) async throws -> (wholes: [Address], next: Int?) {
        guard (0..<slotCount).contains(cursor) else { throw Denial.badRequest("the cursor is not in the ring") }
        let end: Int = min(slotCount, cursor + max(1, slotCount / Self.pagesMax))
        let found: [[Address]] = try await Array(cursor..<end).mapSideBySide { try await wholes(of: Slot($0)) }
        return (found.flatMap { $0 }, end < slotCount ? end : nil)
    }

    private func wholes(of slot: Slot) async throws -> [Address] {
        var listing = SlotListing(slot)
        while let call = listing.call {
            guard case .relayed(let answers) = await mailboxes.ask(.backup(call)) else {
                throw Denial(.unavailable, .unavailable, "too few owners of slot \(slot.index) answer")
            }
            try listing.answered(answers)
        }
        return listing.accounts.map(\.whole)
    }
}
