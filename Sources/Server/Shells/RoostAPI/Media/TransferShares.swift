import RoostTransport
import Synchronization

/// Limits the uploads and downloads that one client has running at this node. Each holds pieces of its file in memory
/// for as long as the client chooses, and competes with all others for the disks.
final class TransferShares: Sendable {
    /// A running transfer. It ends with the last reference, because a response may be dropped without being written.
    final class Transfer: Sendable {
        private let shares: TransferShares
        private let client: LimitKey

        fileprivate init(of client: LimitKey, in shares: TransferShares) {
            self.shares = shares
            self.client = client
        }

        deinit { shares.end(of: client) }
    }

    private let countMax: Int
    private let counts = Mutex<[LimitKey: Int]>([:])

    /// Six browsers open 36 connections. The default number of transfers holds about 64 MiB.
    init(countMax: Int = 64) {
        self.countMax = countMax
    }

    /// Throws if the client has used up its share.
    func begin(for client: LimitKey) throws(Denial) -> Transfer {
        try counts.withLock { counts throws(Denial) in
            guard counts[client, default: 0] < countMax else {
                throw Denial(
                    .tooMany, .rateLimited, "too many uploads and downloads at once: wait until one has ended",
                    retryS: 2)
            }
            counts[client, default: 0] += 1
        }
        return Transfer(of: client, in: self)
    }

    private func end(of client: LimitKey) {
        counts.withLock { counts in counts[client] = counts[client].flatMap { $0 > 1 ? $0 - 1 : nil } }
    }
}
