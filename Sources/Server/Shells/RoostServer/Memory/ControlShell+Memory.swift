import Logging
import NIOCore
import RoostControl
import RoostCore
import RoostMembership
import RoostRing
import RoostSettings
import RoostTransport

/// Measures the node's memory, and tells operators and other members when it is full.
extension ControlShell {
    /// The token of a status that nobody has asked for.
    private static let unaskedToken: UInt64 = 0

    /// Measures now, and then every second until the shell stops.
    func watchMemory(limitBytes: Int) {
        loop.execute { [self] in
            measuring = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(1)) { [self] _ in
                measureMemory(limitBytes: limitBytes)
            }
        }
    }

    func hasRoomForAccounts() async -> Bool {
        await loop.value { self.memory.hasRoom(now: .now) }
    }

    private func measureMemory(limitBytes: Int) {
        let used: Int = SystemMemory.usedBytes ?? memory.usedBytes
        let hasChanged: Bool = memory.measured(usedBytes: used, limitBytes: limitBytes)
        guard hasChanged || memory.isFull else { return }
        sendStatus(token: Self.unaskedToken, to: machine.record?.members.map(\.id).filter { $0 != local.id } ?? [])
        guard hasChanged else { return }
        let sizes: Logger.Metadata = ["used-mib": "\(used >> 20)", "limit-mib": "\(limitBytes >> 20)"]
        guard memory.isFull else { return logger.notice("there is memory for new accounts again", metadata: sizes) }
        logger.warning(
            """
            the memory is nearly full, so the cluster refuses new accounts: give this node more memory, raise \
            --memory-limit or lower --cached-accounts, and restart it
            """, metadata: sizes)
    }
}
