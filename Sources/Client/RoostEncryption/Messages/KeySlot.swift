import RoostCore

/// The key of a payload, encrypted for one device.
public struct KeySlot: Equatable, Sendable {
    /// The reader.
    public let device: DeviceID
    /// The session on which the key was sent.
    public let session: SessionID
    /// What the reader needs to begin the session, as long as it has not answered.
    public let opening: [UInt8]?
    /// Tells the reader which key opens the slot.
    public let header: RatchetHeader
    private let sealed: [UInt8]

    private static let sealedBytes = 48

    /// Encrypts the key of a payload.
    public init(
        for device: DeviceID, session: SessionID, opening: [UInt8]?, header: RatchetHeader, messageKey: SecretBytes,
        payload: [UInt8], payloadKey: SecretBytes
    ) {
        self.device = device
        self.session = session
        self.opening = opening
        self.header = header
        let start = KeySlot.start(device, session, opening, header)
        sealed = KeySlot.seal(payloadKey, messageKey: messageKey, payload: payload, aad: start)
    }

    init(from reader: inout FieldReader) throws(Refused) {
        device = DeviceID(try reader.u64())
        let flag = try reader.u8()
        guard flag <= 1 else { throw Refused(.format, "a slot has an opening or not") }
        session = SessionID(try reader.u64())
        opening = flag == 1 ? try reader.take(Handshake.openingBytes) : nil
        header = try RatchetHeader(try reader.take(RatchetHeader.byteCount))
        sealed = try reader.take(KeySlot.sealedBytes)
    }

    /// The prekey that the opening names.
    var prekey: UInt32? {
        opening.map { $0[32..<36].reduce(0) { $0 << 8 | UInt32($1) } }
    }

    /// All bytes of the slot.
    public var bytes: [UInt8] { start + sealed }

    private var start: [UInt8] { KeySlot.start(device, session, opening, header) }

    private static func start(
        _ device: DeviceID, _ session: SessionID, _ opening: [UInt8]?, _ header: RatchetHeader
    ) -> [UInt8] {
        [UInt8](
            joining: .u64(device), .u8(opening == nil ? 0 : 1), .u64(session.number), opening ?? [], header.bytes)
    }

    /// Decrypts the key of the payload.
    public func payloadKey(messageKey: SecretBytes, payload: [UInt8]) throws(Refused) -> SecretBytes {
        try KeySlot.open(sealed, messageKey: messageKey, payload: payload, aad: start)
    }

    // MARK: The sealed key, also of group messages

    /// The key depends on the payload. So nobody can replace the payload, and a client whose database was rolled back
    /// never uses a key twice.
    private static func slotKey(_ messageKey: SecretBytes, _ payload: [UInt8]) -> SecretBytes {
        Primitives.hmac(messageKey, Primitives.hash(payload))
    }

    static func seal(_ key: SecretBytes, messageKey: SecretBytes, payload: [UInt8], aad: [UInt8]) -> [UInt8] {
        Primitives.seal(key.bytes, key: slotKey(messageKey, payload), aad: aad)
    }

    static func open(
        _ sealed: [UInt8], messageKey: SecretBytes, payload: [UInt8], aad: [UInt8]
    ) throws(Refused) -> SecretBytes {
        SecretBytes(try Primitives.open(sealed, key: slotKey(messageKey, payload), aad: aad))
    }
}
