import RoostCore

/// With the same content and route, a seed gives the same payload again, and so the same id. It must never seal
/// anything else, because the nonce is fixed.
struct PayloadSeed: Equatable, Sendable {
    let key: SecretBytes
    let view: ChainView

    func payload(_ content: [UInt8], route: Route) -> [UInt8] {
        Payload(view: view, content: content).sealed(key: key, route: route)
    }
}

extension PayloadSeed: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(key: SecretBytes(try reader.readRaw(32)), view: try reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.writeRaw(key.bytes)
        writer.write(view)
    }
}
