import RoostCore
import RoostRegisters

/// The push subscriptions of a user's devices: the value of the register `alice/push`.
public struct SubscriptionList: Equatable, Sendable {
    /// The subscription of one device. It is valid only while the device has the token with which it subscribed.
    public struct Entry: Equatable, Sendable {
        /// The device.
        public let device: DeviceID
        /// Identifies the token.
        public let tokenMark: UInt64
        /// The subscription.
        public let subscription: PushSubscription

        /// Creates an entry.
        public init(device: DeviceID, tokenMark: UInt64, subscription: PushSubscription) {
            self.device = device
            self.tokenMark = tokenMark
            self.subscription = subscription
        }
    }

    private static let formatVersion: UInt8 = 1

    /// At most one for each device of the account.
    public var entries: [Entry] = []

    /// Creates an empty list.
    public init() {}

    /// The address of a user's register.
    public static func address(of user: Address) -> Address { user.part(.push) }

    /// The valid subscription of a device; `nil` if it has none.
    public func subscription(of device: DeviceID, tokenMark: UInt64) -> PushSubscription? {
        entries.first { $0.device == device && $0.tokenMark == tokenMark }?.subscription
    }

    /// The binary form. An empty list has no bytes, so its user costs the shards nothing.
    public func encode() -> [UInt8] {
        guard !entries.isEmpty else { return [] }
        var writer = ByteWriter()
        writer.write(SubscriptionList.formatVersion)
        writer.writeCount(entries.count)
        for entry in entries.sorted(by: { $0.device < $1.device }) {
            writer.writeFixed(entry.device)
            writer.writeFixed(entry.tokenMark)
            entry.subscription.encode(to: &writer)
        }
        return writer.bytes
    }

    /// Decodes the output of ``encode()``. An unreadable value counts as empty, so that devices subscribe again.
    public init(stored bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        do throws(ByteReaderError) {
            guard try reader.readByte() == SubscriptionList.formatVersion else { return }
            for _ in 0..<(try reader.readCount(limit: Limits.devicesMax)) {
                entries.append(
                    Entry(
                        device: try reader.readID(), tokenMark: try reader.readUInt64(),
                        subscription: try PushSubscription(from: &reader)))
            }
            try reader.finish()
        } catch {
            entries = []
        }
    }
}
