import Logging
import NIOCore
import NIOEmbedded
import RoostCore
import RoostTransport
import Testing

/// A client port without sockets and resources. Its timers fire only when the test lets time pass.
final class EmbeddedPort {
    let log = EchoLog()
    private let loop = EmbeddedEventLoop()
    private let port: ClientPort
    private var channels: [EmbeddedChannel] = []

    init(_ configuration: ClientPortConfiguration) {
        port = ClientPort(
            group: loop, configuration: configuration, health: SetHealth(),
            onEvent: { [log] event in log.note { $0.events.append(event) } },
            delegate: { [log] _ in EchoDelegate(log: log) })
    }

    deinit {
        for channel in channels { channel.close(promise: nil) }
        loop.run()
    }

    func pass(milliseconds: Int64) {
        loop.advanceTime(by: .milliseconds(milliseconds))
    }

    func connect() throws -> EmbeddedChannel {
        let channel = EmbeddedChannel(loop: loop)
        channels.append(channel)
        _ = try port.configure(channel, logger: Logger(label: "test"))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7400)).wait()
        return channel
    }

    func webSocket() throws -> EmbeddedChannel {
        let channel = try connect()
        try #require(try channel.answer(to: RawClient.upgrade().utf8).hasPrefix("HTTP/1.1 101 "))
        return channel
    }
}

extension EmbeddedChannel {
    /// Passes the bytes to the port in one read. Returns all that the port has written since the last call.
    @discardableResult func answer(to bytes: some Sequence<UInt8>) throws -> String {
        try writeInbound(ByteBuffer(bytes: bytes))
        return try written()
    }

    /// All that the port has written since the last call.
    func written() throws -> String {
        embeddedEventLoop.run()
        var text = ""
        while let data = try readOutbound(as: IOData.self) {
            if case .byteBuffer(let buffer) = data { text += String(buffer: buffer) }
        }
        return text
    }
}
