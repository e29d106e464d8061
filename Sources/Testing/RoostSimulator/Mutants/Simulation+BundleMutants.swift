import RoostCore
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

/// The places where mutants tamper with idle accounts.
extension Simulation {
    /// The record as a broken node logs it.
    func tamper(with record: LogRecord) -> LogRecord {
        guard mutant == .bundleWithoutMessages, let contents = record.contents, case .bundle(let head) = contents.record
        else { return record }
        let rest: [(record: ReplicaRecord, body: [UInt8])] = contents.items.compactMap {
            $0.body == .none ? ($0.record, []) : nil
        }
        return AccountBundle.record(of: head.whole, slot: record.slot, from: rest) ?? record
    }

    /// The ring as the shard of a broken node sees it.
    func tamper(with table: RingTable, of ring: EpochRecord) -> RingTable {
        guard mutant == .bundleBeforeUpgrade else { return table }
        do throws(RingChangeError) {
            return RingTable(try ring.changed(.raiseVersion(EpochRecord.scaleVersion)))
        } catch {
            return table
        }
    }

    /// Whether the cleaner of a broken node takes a record for dead.
    func isOverlooked(_ record: LogRecord, on index: Int) -> Bool {
        if mutant == .bundleNotMoved { return record.isBundle }
        guard mutant == .referenceNotKept, case .message(let head) = record.contents?.record else { return false }
        return nodes[index].shard.isIdle(head.recipient, in: record.slot)
    }

    /// Whether the start of a broken node skips a record that follows a bundle.
    func isHiddenByBundle(_ record: LogRecord, on index: Int) -> Bool {
        guard mutant == .bundleHidesLater, case .message(let head) = record.contents?.record else { return false }
        return nodes[index].disk.index.hasBundle(of: head.recipient)
    }
}
