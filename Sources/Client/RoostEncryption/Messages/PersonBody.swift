import RoostCore

/// Layer 6: the body of a message to a person. It has a slot for each device of the recipient and for the sender's
/// other devices, then the payload.
public struct PersonBody: Equatable, Sendable {
    /// The first byte of the body names its format.
    public static let format: UInt8 = 1
    /// Six devices of the recipient, and five others of the sender.
    public static let slotsMax = 11

    /// The readers' slots.
    public let slots: [KeySlot]
    /// The encrypted payload.
    public let payload: [UInt8]

    /// Creates a body with 1 to 11 slots.
    public init(slots: [KeySlot], payload: [UInt8]) throws(Refused) {
        guard (1...PersonBody.slotsMax).contains(slots.count) else {
            throw Refused(.format, "a body has 1 to \(PersonBody.slotsMax) slots")
        }
        guard Set(slots.map(\.device)).count == slots.count else {
            throw Refused(.format, "a device has two slots")
        }
        try Payload.checkLength(payload)
        self.slots = slots
        self.payload = payload
    }

    /// Reads a body.
    public init(_ bytes: [UInt8]) throws(Refused) {
        var reader = FieldReader(bytes)
        guard try reader.u8() == PersonBody.format else {
            throw Refused(.format, "this is not a message to a person")
        }
        let count = try reader.u8()
        guard count <= PersonBody.slotsMax else {
            throw Refused(.format, "a body has 1 to \(PersonBody.slotsMax) slots")
        }
        var slots: [KeySlot] = []
        for _ in 0..<count { slots.append(try KeySlot(from: &reader)) }
        try self.init(slots: slots, payload: try reader.rest())
    }

    /// Divides readers among bodies. Devices of two accounts can have the same id, which one body cannot hold.
    static func batches(of readers: [Reader], slotsMax: Int) -> [[Reader]] {
        readers.reduce(into: []) { batches, reader in
            if let last = batches.last, last.count < slotsMax, !last.contains(where: { $0.device == reader.device }) {
                batches[batches.count - 1].append(reader)
            } else {
                batches.append([reader])
            }
        }
    }

    /// The bytes to send.
    public var bytes: [UInt8] {
        slots.reduce(into: [PersonBody.format, UInt8(truncatingIfNeeded: slots.count)]) { $0 += $1.bytes } + payload
    }
}
