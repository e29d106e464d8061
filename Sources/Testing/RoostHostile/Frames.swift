import Foundation

/// Builds frames of the client protocol as JSON text, with any value in any field.
enum Frames {
    /// Numbers that often break arithmetic, with their neighbours.
    static let edges: [UInt64] = [
        0, 1, 2, 255, 256, (1 << 31) - 1, 1 << 31, 1 << 32, 1 << 53, 1 << 62, (1 << 63) - 2, (1 << 63) - 1, 1 << 63,
        (1 << 63) + 1, .max - 1, .max,
    ]

    static func hello(window: UInt64 = 0) -> String {
        #"{"hello":{"window":\#(window),"client":"hostile/1"}}"#
    }

    static func send(
        to: String, stream: UInt64, n: UInt64, body: String = "eA==", more: String = ""
    ) -> String {
        #"{"send":{"to":"\#(to)","stream":"\#(stream)","n":"\#(n)","body":"\#(body)"\#(more)}}"#
    }

    static func ack(device: String, stream: UInt64, upTo: UInt64) -> String {
        #"{"ack":{"device":"\#(device)","stream":"\#(stream)","upTo":"\#(upTo)"}}"#
    }

    static func read(from: String, device: String, stream: UInt64, upTo: UInt64) -> String {
        #"{"read":{"from":"\#(from)","device":"\#(device)","stream":"\#(stream)","upTo":"\#(upTo)"}}"#
    }

    static func query(to: String, stream: UInt64, id: UInt64 = 1) -> String {
        #"{"query":{"id":"\#(id)","to":"\#(to)","stream":"\#(stream)"}}"#
    }

    static func watch(_ users: [String]) -> String {
        #"{"watch":{"users":[\#(users.map { "\"\($0)\"" }.joined(separator: ","))]}}"#
    }

    static func typing(to: String) -> String {
        #"{"typing":{"to":"\#(to)"}}"#
    }

    static func receiptKnown(reader: String, device: String, stream: UInt64, upTo: UInt64) -> String {
        #"{"receiptsKnown":{"receipts":[{"reader":"\#(reader)","stream":"\#(stream)","deliveredUpTo":"\#(upTo)","readUpTo":"\#(upTo)","device":"\#(device)"}]}}"#
    }

    /// A body of `bytes` bytes, in base64.
    static func body(_ bytes: Int) -> String {
        noise.prefix(bytes).base64EncodedString()
    }

    /// Bytes that the log cannot compress.
    private static let noise = Data((0..<128 * 1024).map { _ in UInt8.random(in: 0...255) })
}
