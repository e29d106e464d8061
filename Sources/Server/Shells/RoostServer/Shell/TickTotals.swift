import RoostServerCore
import RoostStorage

/// What a shard tells other threads only once a tick, because each report takes a lock or a shared cache line.
struct TickTotals {
    var peerMessages: Int = 0
    private var records: Int = 0
    private var hasAppended: Bool = false
    private var freed: DenseTable<UInt32, Int> = DenseTable()

    mutating func appended(records count: Int) { (records, hasAppended) = (records + count, true) }

    mutating func free(_ bytes: Int, of segment: UInt32) {
        let index: Int = freed.index(forKey: segment) ?? freed.append(0, forKey: segment)
        freed.values[index] += bytes
    }

    mutating func report(to log: LogService, _ counters: NodeCounters) {
        for (segment, bytes) in freed.elements {
            log.release(segment: segment, bytes: UInt32(clamping: bytes), isLast: false)
        }
        if hasAppended || !freed.isEmpty { log.finish() }
        counters.add(peerMessages: peerMessages, records: records)
        self = TickTotals()
    }
}
