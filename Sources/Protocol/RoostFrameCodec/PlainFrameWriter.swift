import RoostCore
import RoostFrames

/// A fast path for the binary frames that make up nearly all traffic: `message`, `sent` and `receipt`. The protobuf
/// library writes the same bytes but takes ten times as long, which was a seventh of the cost of a message.
///
/// Like the library, it writes fields in the order of their numbers and omits zeros. A test compares both encoders.
enum PlainFrameWriter {
    /// Appends a frame to `output`. Returns false, without writing anything, if the library has to encode it.
    static func write(_ frame: ServerFrame, to output: inout ByteWriter) -> Bool {
        switch frame {
        case .sent(let to, let stream, let upTo, let sentAt):
            let bytes = size(to) + size(stream) + size(upTo) + size(sentAt)
            output.begin(3, bytes)
            output.write(1, to)
            output.write(2, stream)
            output.write(3, upTo)
            output.write(4, sentAt)
        case .message(let message):
            write(message, to: &output)
        case .receipt(let receipt):
            guard receipt.expired.runs.isEmpty else { return false }
            let bytes =
                size(receipt.reader) + size(receipt.key.stream) + size(receipt.deliveredUpTo)
                + size(receipt.readUpTo) + (receipt.key.device == 0 ? 0 : 10)
            output.begin(5, bytes)
            output.write(1, receipt.reader)
            output.write(2, receipt.key.stream)
            output.write(3, receipt.deliveredUpTo)
            output.write(4, receipt.readUpTo)
            if receipt.key.device != 0 {
                output.writeVarint(50 << 3 | 1)
                output.writeFixed(receipt.key.device)
            }
        case .welcome, .accepted, .read, .state, .error, .pong, .drained, .bye, .presence, .groupReceipt, .typing,
            .request:
            return false
        }
        return true
    }

    private static func write(_ message: ServerFrame.Message, to output: inout ByteWriter) {
        let (header, body) = message.content.parts
        let about = header.about.map { size($0) }
        let origin = header.origin.map { size($0) }
        let ofHeader =
            size(UInt64(header.kind.rawValue)) + (about.map(sizeOfPart) ?? 0) + (header.isForwarded ? 2 : 0)
            + (origin.map(sizeOfPart) ?? 0)
            + (header.lifetimeSeconds > 0 ? 1 + size(UInt64(header.lifetimeSeconds)) : 0)
        let bytes =
            size(message.from) + sizeOfFixed(message.key.device) + size(message.key.stream) + size(message.number)
            + (body.isEmpty ? 0 : sizeOfPart(body.count)) + size(message.sentAt) + size(message.lostFrom)
        output.begin(4, bytes + ofHeader)
        output.write(1, message.from)
        output.writeFixedField(2, message.key.device)
        output.write(3, message.key.stream)
        output.write(4, message.number)
        if !body.isEmpty {
            output.begin(5, body.count)
            output.writeRaw(body)
        }
        output.write(6, message.sentAt)
        output.write(7, UInt64(header.kind.rawValue))
        if let reference = header.about, let about {
            output.begin(8, about)
            output.writeFixedField(1, reference.key.device)
            output.write(2, reference.key.stream)
            output.write(3, reference.number)
            output.write(4, reference.sentAt)
        }
        if header.isForwarded { output.write(9, 1) }
        if let author = header.origin, let origin {
            output.begin(10, origin)
            output.write(1, author.author)
            output.write(2, author.to)
            output.writeFixedField(3, author.key.device)
            output.write(4, author.key.stream)
            output.write(5, author.number)
        }
        output.write(11, message.lostFrom)
        if header.lifetimeSeconds > 0 {
            output.writeVarint(50 << 3)
            output.writeVarint(UInt64(header.lifetimeSeconds))
        }
    }

    private static func size(_ reference: MessageReference) -> Int {
        sizeOfFixed(reference.key.device) + size(reference.key.stream) + size(reference.number)
            + size(reference.sentAt)
    }

    private static func size(_ origin: MessageOrigin) -> Int {
        size(origin.author) + size(origin.to) + sizeOfFixed(origin.key.device) + size(origin.key.stream)
            + size(origin.number)
    }

    /// The size of a field with `bytes` bytes of content, including its tag and length.
    private static func sizeOfPart(_ bytes: Int) -> Int { 1 + varintBytes(UInt64(bytes)) + bytes }

    private static func varintBytes(_ value: UInt64) -> Int {
        (64 - (value | 1).leadingZeroBitCount + 6) / 7
    }

    /// The size of an integer field with a number below 16.
    private static func size(_ value: UInt64) -> Int { value == 0 ? 0 : 1 + varintBytes(value) }

    private static func size(_ number: some TypedNumber) -> Int { size(number.rawValue) }

    private static func sizeOfFixed(_ value: DeviceID) -> Int { value == 0 ? 0 : 9 }

    /// An address has less than 128 bytes, so its length takes one.
    private static func size(_ address: Address) -> Int { 2 + address.length }
}

/// Fields with a number below 16, whose tag takes one byte.
extension ByteWriter {
    @inline(__always)
    fileprivate mutating func begin(_ field: UInt8, _ bytes: Int) {
        write(field << 3 | 2)
        writeCount(bytes)
    }

    @inline(__always)
    fileprivate mutating func write(_ field: UInt8, _ value: UInt64) {
        guard value != 0 else { return }
        write(field << 3)
        writeVarint(value)
    }

    @inline(__always)
    fileprivate mutating func write(_ field: UInt8, _ number: some TypedNumber) { write(field, number.rawValue) }

    @inline(__always)
    fileprivate mutating func writeFixedField(_ field: UInt8, _ value: DeviceID) {
        guard value != 0 else { return }
        write(field << 3 | 1)
        writeFixed(value)
    }

    @inline(__always)
    fileprivate mutating func write(_ field: UInt8, _ address: Address) {
        write(field << 3 | 2)
        write(address)
    }
}
