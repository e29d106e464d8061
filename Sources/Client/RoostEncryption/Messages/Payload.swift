import RoostCore

/// Layer 5: the payload. It is encrypted once, under a random key, and is the same for all readers.
public struct Payload: Equatable, Sendable {
    /// What the sender saw of the devices and members.
    public let view: ChainView
    /// A JSON object: see ``Content``.
    public let content: [UInt8]

    private static let step = 160
    private static let tagBytes = 16

    /// Creates a payload.
    public init(view: ChainView, content: [UInt8]) {
        self.view = view
        self.content = content
    }

    /// Encrypts the payload. `key` has 32 random bytes for this payload only.
    public func sealed(key: SecretBytes, route: Route) -> [UInt8] {
        var plaintext = [UInt8](joining: view.bytes, content, [0x80])
        let excess = plaintext.count % Payload.step
        if excess > 0 { plaintext += repeatElement(0, count: Payload.step - excess) }
        return Primitives.seal(plaintext, key: key, aad: route.bytes)
    }

    /// Decrypts a payload. It opens only with the same route.
    public init(opening sealed: [UInt8], key: SecretBytes, route: Route) throws(Refused) {
        let plaintext = try Primitives.open(sealed, key: key, aad: route.bytes)
        guard let end = plaintext.lastIndex(where: { $0 != 0 }), plaintext[end] == 0x80, end >= ChainView.byteCount
        else { throw Refused(.format, "the padding is wrong") }
        var reader = FieldReader(Array(plaintext[..<end]))
        view = try ChainView(from: &reader)
        content = try reader.rest()
    }

    /// The length of a payload with this many bytes before its padding.
    static func length(for count: Int) -> Int { (count / step + 1) * step + tagBytes }

    /// Refuses bytes that cannot be a payload by their length.
    static func checkLength(_ sealed: [UInt8]) throws(Refused) {
        guard sealed.count >= step + tagBytes, sealed.count % step == tagBytes else {
            throw Refused(.format, "a payload has a multiple of \(step) bytes and a tag")
        }
    }
}

/// The sender of a message, and its recipient: a user or a group.
public struct Route: Hashable, Sendable {
    /// The sending account.
    public let from: UserName
    /// The sending device.
    public let device: DeviceID
    /// The recipient.
    public let to: Address

    /// Creates a route.
    public init(from: UserName, device: DeviceID, to: Address) {
        self.from = from
        self.device = device
        self.to = to
    }

    var bytes: [UInt8] {
        [UInt8](joining: .text("Roost 1 payload"), .text(from), .u64(device), .text(to))
    }
}
