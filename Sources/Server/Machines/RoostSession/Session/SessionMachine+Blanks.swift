import RoostCore
import RoostFrames

/// Skips the blanks of divided messages, see `DividedBody`.
///
/// The client's `ack` of a later message covers them. If none follows, the client gets the last blank. So the gateway
/// never acknowledges for a client, and the client's position reaches the end of the stream.
extension SessionMachine {
    /// How long a blank waits for the next message of its stream.
    public static let blankTimeout = TimeSpan.seconds(1)

    /// Blanks at the end of a stream that count as released, but that the client has not got.
    struct HeldBlanks: Equatable, Sendable {
        let last: ServerFrame.Message
        let count: Int
        let since: Instant
    }

    mutating func write(ofGroup message: ServerFrame.Message, now: Instant, into actions: inout [SessionAction]) {
        var count = 1
        if let index = heldBlanks.firstIndex(where: { $0.last.key == message.key }) {
            count += heldBlanks.remove(at: index).count
        }
        guard message.lostFrom == 0, message.content.isBlank else { return actions.append(.frame(.message(message))) }
        heldBlanks.append(HeldBlanks(last: message, count: count, since: now))
        // They use the window, and only an `ack` frees it.
        let total = heldBlanks.reduce(0) { $0 + $1.count }
        if 2 * total >= window { writeBlanks(dueAt: .distantFuture, into: &actions) }
    }

    mutating func writeBlanks(dueAt time: Instant, into actions: inout [SessionAction]) {
        while let oldest = heldBlanks.first, oldest.since + SessionMachine.blankTimeout <= time {
            heldBlanks.removeFirst()
            if isAuthenticated { actions.append(.frame(.message(oldest.last))) }
        }
    }
}
