import Logging
import Metrics
import RoostCore
import RoostNode
import RoostRegisters
import RoostStorage

/// Finds the registers of a replayed log that this program cannot decode. They stay as they are, and requests that need
/// them fail. Later values come from nodes that have encoded them in the cluster's version.
enum RegisterCheck {
    private static let namesLoggedMax = 20

    /// Logs and counts them. A start does not read idle accounts, so their registers are not checked.
    static func report(_ shards: [ShardMachine], to logger: Logger) {
        let keys = shards.mapOnAllCores { $0.registers(failing: isReadable) }.flatMap { $0 }
        Counter(label: "roost_registers_unreadable_total").increment(by: keys.count)
        guard !keys.isEmpty else { return }
        logger.error(
            """
            cannot decode some registers, so requests for these users or groups fail: start the node with the release \
            that ran on this directory last, or with a later one
            """,
            metadata: [
                "count": "\(keys.count)", "first": "\(keys.prefix(namesLoggedMax).map(\.text).joined(separator: ","))",
            ])
    }

    private static func isReadable(_ key: Address, _ value: [UInt8]) -> Bool { key.storedKind?.canRead(value) ?? true }
}
