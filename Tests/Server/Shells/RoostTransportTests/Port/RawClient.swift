import NIOCore
import NIOPosix
import Synchronization

enum RawClientError: Error {
    case notUpgraded(String)
    case notListening
}

/// A socket that sends arbitrary bytes and keeps everything it receives.
final class RawClient: Sendable {
    /// A frame from the server.
    struct Frame: Equatable, Sendable {
        let opcode: UInt8
        let payload: [UInt8]

        static func text(_ text: String) -> Frame { Frame(opcode: 0x1, payload: Array(text.utf8)) }
        static func close(_ code: UInt16) -> Frame {
            Frame(opcode: 0x8, payload: [UInt8(code >> 8), UInt8(code & 0xFF)])
        }
    }

    private struct State {
        var bytes: [UInt8] = []
        var isClosed = false
        var wasReset = false
    }

    private final class Collector: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        let state = Mutex(State())

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let buffer = unwrapInboundIn(data)
            state.withLock { $0.bytes += buffer.readableBytesView }
        }

        func channelInactive(context: ChannelHandlerContext) {
            state.withLock { $0.isClosed = true }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            state.withLock { $0.wasReset = true }
            context.close(promise: nil)
        }
    }

    private let channel: any Channel
    private let collector: Collector

    private init(_ channel: any Channel, _ collector: Collector) {
        self.channel = channel
        self.collector = collector
    }

    static func connect(host: String = "127.0.0.1", port: Int, group: any EventLoopGroup) async throws -> RawClient {
        let collector = Collector()
        let channel = try await ClientBootstrap(group: group).connectTimeout(.seconds(60))
            .channelInitializer { channel in channel.pipeline.addHandler(collector) }
            .connect(host: host, port: port).get()
        return RawClient(channel, collector)
    }

    static func upgrade(_ subprotocol: String = "roost.v1.json", headers: String = "") -> String {
        """
        GET /v1/connect HTTP/1.1\r
        Host: localhost\r
        Upgrade: websocket\r
        Connection: keep-alive, Upgrade\r
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Protocol: \(subprotocol)\r
        \(headers)\r

        """
    }

    func send(_ bytes: [UInt8]) {
        channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil)
    }

    func send(_ text: String) {
        send(Array(text.utf8))
    }

    func close() {
        channel.close(promise: nil)
    }

    /// Sends the bytes, then closes the sending half.
    func sendLast(_ bytes: [UInt8]) {
        channel.writeAndFlush(ByteBuffer(bytes: bytes)).whenSuccess { [channel] in
            channel.close(mode: .output, promise: nil)
        }
    }

    func setReading(_ isReading: Bool) async throws {
        try await channel.setOption(.autoRead, value: isReading).get()
    }

    /// Stays open when the server has closed its half of the connection.
    func ignoreEnd() async throws {
        try await channel.setOption(.allowRemoteHalfClosure, value: true).get()
    }

    var text: String { String(decoding: collector.state.withLock { $0.bytes }, as: UTF8.self) }
    var byteCount: Int { collector.state.withLock { $0.bytes.count } }
    var isClosed: Bool { collector.state.withLock { $0.isClosed } }
    var wasReset: Bool { collector.state.withLock { $0.wasReset } }
    var isUpgraded: Bool { text.hasPrefix("HTTP/1.1 101 ") && text.contains("\r\n\r\n") }

    /// The frames after the response to the upgrade.
    var frames: [Frame] {
        let bytes = collector.state.withLock { $0.bytes }
        let end: [UInt8] = [13, 10, 13, 10]
        guard let start = bytes.indices.first(where: { bytes[$0...].starts(with: end) }) else { return [] }
        var frames: [Frame] = []
        var offset = start + 4
        while offset + 2 <= bytes.count {
            let opcode = bytes[offset] & 0x0F
            var length = Int(bytes[offset + 1])
            offset += 2
            let lengthBytes = length == 126 ? 2 : length == 127 ? 8 : 0
            if lengthBytes > 0 {
                guard offset + lengthBytes <= bytes.count else { break }
                length = bytes[offset..<offset + lengthBytes].reduce(0) { $0 << 8 | Int($1) }
                offset += lengthBytes
            }
            guard offset + length <= bytes.count else { break }
            frames.append(Frame(opcode: opcode, payload: Array(bytes[offset..<offset + length])))
            offset += length
        }
        return frames
    }

    /// The code of the server's last close frame.
    var closeCode: UInt16? {
        guard let frame = frames.last, frame.opcode == 0x8, frame.payload.count >= 2 else { return nil }
        return UInt16(frame.payload[0]) << 8 | UInt16(frame.payload[1])
    }

    /// Waits until the condition is true. Returns false after a hang.
    func waits(for condition: (RawClient) -> Bool) async -> Bool {
        await eventually { condition(self) }
    }

    /// Sends a text and waits for its echo.
    func echoes(_ text: String) async -> Bool {
        send(ClientFrames.text(text))
        return await waits { $0.frames.contains(.text(text)) }
    }
}
