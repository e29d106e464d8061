import Logging
import Metrics
import RoostCore
import RoostNode
import RoostRegisters
import RoostServerCore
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

    private static func isReadable(_ key: Address, _ value: [UInt8]) -> Bool {
        do throws(ByteReaderError) {
            if !value.isEmpty { try decode(value, of: key) }
            return true
        } catch {
            return false
        }
    }

    private static func decode(_ value: [UInt8], of key: Address) throws(ByteReaderError) {
        switch key.kind {
        case .user: _ = try Account(decoding: value)
        case .group: _ = try Group(decoding: value)
        case .claim: _ = try HandleHolder(decoding: value)
        case .part:
            switch String(key.text.drop { $0 != "/" }.dropFirst()) {
            case People.part: _ = try People(decoding: value)
            case JoinedGroups.part: _ = try JoinedGroups(decoding: value)
            case GroupOrder.part: _ = try GroupOrder(decoding: value)
            case HomeMark.part where HomeMark(stored: value) == nil: throw .invalidValue(field: "home")
            case Quotas.part: _ = try Quotas(decoding: value)
            case PublishedKeys.part: _ = try PublishedKeys(decoding: value)
            // A page's name has two more letters.
            case let part where part.dropLast(2) == PublishedKeys.part: _ = try ChainPage(decoding: value)
            default: break
            }
        }
    }
}
