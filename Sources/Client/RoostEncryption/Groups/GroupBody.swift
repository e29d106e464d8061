import RoostCore

/// The body of a message to a group: one for all readers, signed by the sender.
public struct GroupBody: Equatable, Sendable {
    /// The first byte of the body names its format.
    public static let format: UInt8 = 2
    /// The whole body of the message that says "my devices have changed".
    static let devicesChanged: [UInt8] = [3]
    private static let signatureBytes = 64

    /// The sender key that opens the message.
    public let key: SenderKeyID
    /// The message's number in the chain.
    public let number: UInt32
    let payload: [UInt8]
    private let sealed: [UInt8]
    private let signature: [UInt8]

    /// Reads a body.
    public init(_ bytes: [UInt8]) throws(Refused) {
        var reader = FieldReader(bytes)
        guard try reader.u8() == GroupBody.format else {
            throw Refused(.format, "this is not a message to a group")
        }
        key = SenderKeyID(try reader.u64())
        number = try reader.u32()
        sealed = try reader.take(48)
        payload = try reader.take(reader.left - GroupBody.signatureBytes)
        signature = try reader.rest()
        try Payload.checkLength(payload)
    }

    /// Encrypts the key of a payload, and steps the sender key.
    init(_ payload: [UInt8], payloadKey: SecretBytes, senderKey: inout OwnSenderKey) throws(Refused) {
        guard senderKey.key.next < Ratchet.chainMax else {
            throw Refused(.session, "this sender key is used up: make a new one")
        }
        key = senderKey.key.id
        number = senderKey.key.next
        self.payload = payload
        let step = senderKey.key.step(to: number)
        let start = GroupBody.start(key, number)
        sealed = KeySlot.seal(payloadKey, messageKey: step.messageKey, payload: payload, aad: start)
        signature = try Primitives.sign(
            start + sealed + payload, label: "Roost 1 group message", key: senderKey.signing)
        senderKey.key = step.after
    }

    /// The bytes to send.
    public var bytes: [UInt8] { signed + signature }

    private var start: [UInt8] { GroupBody.start(key, number) }
    private var signed: [UInt8] { [UInt8](joining: start, sealed, payload) }

    private static func start(_ key: SenderKeyID, _ number: UInt32) -> [UInt8] {
        [UInt8](joining: .u8(format), .u64(key.number), .u32(number))
    }

    /// Decrypts the key of the payload, and steps the sender key.
    func payloadKey(_ senderKey: inout SenderKey) throws(Refused) -> SecretBytes {
        try Primitives.check(signature, of: signed, label: "Roost 1 group message", key: senderKey.publicKey)
        guard number >= senderKey.next else { throw Refused(.duplicate, "this message was read before, or skipped") }
        guard number < Ratchet.chainMax else {
            throw Refused(.format, "a sender key is good for \(Ratchet.chainMax) messages")
        }
        let step = senderKey.step(to: number)
        let key = try KeySlot.open(sealed, messageKey: step.messageKey, payload: payload, aad: start)
        senderKey = step.after
        return key
    }
}
