import RoostCore
import RoostServerCore

/// Log bytes that a change has made dead, by segment. Reported to the log's cleaning.
public struct FreedSpace: Sendable {
    /// Segments with their dead bytes, in the order of first use. Short, because a change affects few segments.
    public private(set) var segments: [(segment: UInt32, bytes: UInt32)] = []

    /// Locations of records that may be shared between mailboxes. One entry per mailbox that no longer needs the
    /// record.
    public private(set) var shares: [LogLocation] = []

    /// Starts empty.
    public init() {}

    /// Adds `bytes` of `segment`. Does nothing if the segment is not known.
    public mutating func add(segment: UInt32?, bytes: UInt32) {
        guard let segment else { return }
        if let last = segments.indices.last(where: { segments[$0].segment == segment }) {
            segments[last].bytes &+= bytes
        } else {
            segments.append((segment, bytes))
        }
    }

    /// Adds a message that its mailbox no longer needs.
    public mutating func add(_ message: PendingMessage) {
        guard message.isShared else { return add(segment: message.location?.segment, bytes: message.logBytes) }
        if let location = message.location { shares.append(location) }
    }

    /// Removes and returns the shared locations, so that the caller can count them.
    public mutating func takeShares() -> [LogLocation] {
        defer { shares.removeAll(keepingCapacity: true) }
        return shares
    }

    /// Removes everything but keeps the capacity.
    public mutating func clear() {
        segments.removeAll(keepingCapacity: true)
        shares.removeAll(keepingCapacity: true)
    }
}
