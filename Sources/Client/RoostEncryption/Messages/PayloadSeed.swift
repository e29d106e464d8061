import RoostCore

/// With the same content and route, a seed gives the same payload again, and so the same id. It must never seal
/// anything else, because the nonce is fixed.
struct PayloadSeed: Equatable, Sendable {
    private(set) var key: SecretBytes
    /// `nil` until the first encryption. The key then only derives that of each view.
    private(set) var view: ChainView?

    /// A text that is stored before it is encrypted has no view yet. A restored database then repeats its id.
    init(view: ChainView?, random: inout some Randomness) {
        (key, self.view) = (SecretBytes(random.bytes(32)), view)
    }

    /// Seals the content under the seed's view. A seed without one takes `current`.
    mutating func payload(_ content: [UInt8], route: Route, current: ChainView) -> [UInt8] {
        if view == nil { (key, view) = (Primitives.hmac(key, current.bytes), current) }
        return Payload(view: view ?? current, content: content).sealed(key: key, route: route)
    }
}

extension PayloadSeed: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        key = SecretBytes(try reader.readRaw(32))
        let stored: ChainView = try reader.read()
        // A sender's chain is never empty.
        view = stored.own == 0 ? nil : stored
    }

    func write(to writer: inout ByteWriter) {
        writer.writeRaw(key.bytes)
        writer.writeRaw(view?.bytes ?? [UInt8](repeating: 0, count: ChainView.byteCount))
    }
}
