import RoostCore
import RoostEncryption
import RoostFrames

/// What makes a mark true: reports leave before the `ack`, and receipts count only behind the reports.
struct ReportState: Sendable {
    /// As many as a mailbox keeps. The next connection brings further ones again.
    static let earlyReceiptsMax = 65_536

    /// The unopened messages that were reported on this connection.
    var reported: Set<Incoming.Delivery> = []
    /// Recipients for whom the nodes take nothing. Waiting for them would let them stop all other messages.
    var full: Set<Address> = []
    /// The receipts that have come before the end of the backlog.
    var earlyReceipts: [ServerFrame] = []
    /// The receipts of people whose reports may be dropped or lost, so that only their keys can show a loss.
    var uncheckedReceipts: [StreamReceipt] = []
    /// The latest counts of each group in which another member is ahead of this device.
    var countsAhead: [Address: GroupProgress] = [:]
    var echoes = AwaitedEchoes()
}

extension DeviceMachine {
    /// This device has opened a message that a device of its account has reported.
    public mutating func reportOpened(_ id: MessageID, in conversation: Address) {
        perform(encryption.report(id, as: .opened, in: conversation))
    }

    /// The time up to which a block or a restore may have dropped the reports of a person.
    func lossOfReports(from user: UserName) -> WallTime? {
        blockedTimes.contains(user.text, at: .max) ? .highest : encryption.lossOfReports(from: user)
    }

    /// Reports a message, unless its author is this account, or the person has seen it on another device.
    mutating func report(_ id: MessageID, at place: Incoming.Place, as state: Report.State) {
        guard !isSeen(place) else { return }
        let conversation = place.conversation(of: encryption.user)
        step.history.append(.report(Report(state, [id]), by: encryption.user, in: conversation))
        perform(encryption.report(id, as: state, in: conversation))
    }

    /// Whether this account has written a message, or has read it on some device.
    func isSeen(_ place: Incoming.Place) -> Bool {
        let delivery = place.delivery
        return place.from == encryption.user || delivery.number <= session.readUpTo(from: delivery.from, delivery.key)
    }

    /// Reports the messages that the next `ack` covers and that are not opened. Returns the senders whose streams must
    /// not be acknowledged yet.
    mutating func reportUnopened() -> Set<Address> {
        var waiting: Set<Address> = []
        let due = encryption.unopened { !reports.reported.contains($0) && session.isAckDue($0) }
        for message in due {
            if message.awaitsAnswer {
                waiting.insert(message.place.delivery.from)
            } else {
                reports.reported.insert(message.place.delivery)
                report(message.id, at: message.place, as: .waiting)
            }
        }
        if encryption.unreadCount == 0 { reports.reported = [] }
        return reports.echoes.holding(
            besides: waiting.union(encryption.reporting.subtracting(reports.full)), now: instant)
    }

    /// Whether a member has acknowledged messages that this device lacks. Its report may be among them.
    func isAhead(_ progress: GroupProgress, in group: Address) -> Bool {
        let stored = session.state.inbound.lazy.filter { $0.from == group.text }.map(\.watermark).max() ?? 0
        return stored > 0 && progress.delivered.contains { $0.upTo > stored }
    }

    mutating func take(_ report: Report, from place: Incoming.Place) {
        let conversation = place.conversation(of: encryption.user)
        step.history.append(.report(report, by: place.from, in: conversation))
        perform(encryption.take(report, from: place.from, in: conversation, now: wall))
    }
}
