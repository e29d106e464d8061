import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Bundles in the log: moved by the cleaner, or dropped with their slot.
extension ReplicaMachine {
    // MARK: Cleaning

    /// Handles the log's answer for a bundle that was moved or copied; `nil` if it refused a copy.
    mutating func bundleWritten(of whole: Whole, at location: LogLocation?) {
        guard var row = bundles.replace(whole.address, in: whole.slot, by: nil) else { return }
        loads.retry(whole)
        guard let location else { return }
        freed.add(segment: row.location.segment, bytes: row.bytes)
        (row.location, row.state) = (location, .idle)
        bundles[whole.address, in: whole.slot] = row
        expiryQueue.note(row.summary.expiry, in: whole.address)
    }

    // MARK: Dropping

    /// A bundle that is being written would outlast the drop of its slot.
    func hasMovingBundles(in slot: Slot) -> Bool { bundles.rows(of: slot).contains { $0.state == .moving } }

    mutating func dropBundles(of slot: Slot, into actions: inout [ShardAction]) {
        for row in bundles.removeAll(of: slot) where row.state != .outdated {
            if row.isIdle, row.hasReferences {
                log.read([BodyPlace(row.location)], for: .dropped(row, attempts: 1), into: &actions)
            } else {
                freed.add(segment: row.location.segment, bytes: row.bytes)
            }
        }
    }

    /// Releases the records that a dropped bundle refers to.
    mutating func readForDrop(_ row: BundleIndex.Row, attempts: Int, body: [UInt8]?, into actions: inout [ShardAction])
    {
        let bundle = AccountBundle(of: row.whole, read: body)
        if bundle == nil, attempts < LoadQueue.attemptsMax {
            return log.read([BodyPlace(row.location)], for: .dropped(row, attempts: attempts + 1), into: &actions)
        }
        for case .outside(let location, _) in bundle?.sections.flatMap(\.items).map(\.body) ?? [] {
            shared.release(location, freed: &freed)
        }
        freed.add(segment: row.location.segment, bytes: row.bytes)
        flushFreed(into: &actions)
    }
}
