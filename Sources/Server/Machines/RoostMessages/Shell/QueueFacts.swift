import RoostCore
import RoostMailbox
import RoostServerCore

/// The contents of one mailbox for operators: how much waits and since when, never what.
public struct QueueFacts: Equatable, Sendable {
    /// A device of the user and its number of waiting messages.
    public struct Device: Equatable, Sendable {
        /// The device's id.
        public let id: DeviceID
        /// Messages that it has not stored yet.
        public let messages: Int
    }

    /// Messages that some device has not stored yet.
    public let messages: Int
    /// Total size of their bodies in bytes.
    public let bytes: Int
    /// The number of streams that they belong to.
    public let streams: Int
    /// When the oldest of them was sent; `nil` when nothing waits.
    public let oldestSentAt: WallTime?
    /// The user's devices, by id.
    public let devices: [Device]

    package init(_ mailbox: Mailbox) {
        messages = mailbox.pendingMessages
        bytes = mailbox.pendingBytes
        let waiting = mailbox.streams.values.compactMap { stream in
            let messages = stream.pending.drop { $0.number <= stream.fullyAckedUpTo }
            return messages.isEmpty ? nil : (stream: stream, messages: messages)
        }
        streams = waiting.count
        oldestSentAt = waiting.lazy.flatMap(\.messages).map(\.sentAt).min()
        devices = mailbox.devices.map { device in
            Device(
                id: device,
                messages: waiting.reduce(0) { count, one in
                    let watermark = one.stream.watermark(of: device)
                    return count + one.messages.count { $0.number > watermark }
                })
        }
    }
}
