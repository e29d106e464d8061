import NIOCore
import NIOPosix
import RoostCore
import RoostPeerCodec
import RoostRegionLinks

/// Receives the events of all connections between this node and other regions, on its own event loop.
public protocol RegionPortDelegate: AnyObject, Sendable {
    /// The loop on which the calls are made.
    var loop: any EventLoop { get }
    /// The connection is open, and the other end has shown its certificate.
    func opened(_ connection: RegionConnection)
    /// The frames of one read have arrived.
    func received(_ frames: [(frame: RegionFrame, bytes: Int)], on connection: RegionConnection)
    /// The connection has ended or was never open. The call may be repeated, and the first has the best reason.
    func closed(_ connection: RegionConnection, _ failure: RegionFailure, detail: String?)
    /// Succeeds when the node has handled all messages so far. Called on any loop.
    func messagesHandled() -> EventLoopFuture<Void>
}

/// Either end of a connection between regions. It belongs to its delegate's loop; its socket may run on another.
public final class RegionConnection: @unchecked Sendable {
    // `@unchecked`: the variables are only accessed on the delegate's loop.

    /// The first bytes, ahead of TLS. They are as many as those of a media connection.
    static let magic: [UInt8] = Array("ROOSTRL1".utf8)
    /// The connection ends when more waits for it.
    static let outboundBytesMax: Int = 16 * 1024 * 1024

    /// The machine's name for it; `nil` until the machine has accepted it.
    public var id: RegionConnectionID?
    let delegate: any RegionPortDelegate
    private var channel: (any Channel)?
    private var outbox: LinkOutbox?
    private var isClosed: Bool = false

    /// Makes a connection that is not open yet.
    public init(_ id: RegionConnectionID?, delegate: any RegionPortDelegate) {
        (self.id, self.delegate) = (id, delegate)
    }

    /// Connects to whichever node is at this address.
    public func dial(_ address: String, tls: PeerTLS?) {
        let loop: any EventLoop = delegate.loop
        PeerNames.system.endpoints(of: address, refreshedAfter: Redialling.nameAgeMax, on: loop).whenSuccess { found in
            guard !self.isClosed, let endpoint = found.randomElement() else {
                return self.ended(.closed, detail: "the name \(address) has no address")
            }
            Redialling.bootstrap(on: loop) { channel in
                try channel.pipeline.syncOperations.addHandler(FirstBytesHandler(sending: Self.magic))
                try tls?.secure(channel, .dialling(nil)) { self.ended(.wrongKey, detail: "\($0) \($1)") }
                try channel.pipeline.syncOperations.addHandler(RegionLinkHandler(self, tls: tls))
            }
            .connect(to: SocketAddress(endpoint))
            .whenFailure { self.ended(LinkFailure(connecting: $0) == .refused ? .refused : .noRoute) }
        }
    }

    /// Queues a frame for the next ``flush()``, and returns its size.
    public func send(_ frame: RegionFrame, scratch: inout ByteWriter) -> Int {
        scratch.bytes.removeAll(keepingCapacity: true)
        frame.write(to: &scratch)
        outbox?.send(encodedFrame: scratch.bytes)
        return PeerFrame.lengthBytes + scratch.count
    }

    /// Writes the queued frames.
    public func flush() {
        outbox?.flush()
    }

    /// Writes the queued frames and closes the socket.
    public func close() {
        flush()
        (isClosed, outbox) = (true, nil)
        channel.take()?.close(promise: nil)
    }

    // MARK: Calls from the socket's loop

    func began(_ channel: any Channel) {
        let limit: Int = Self.outboundBytesMax
        channel.setOption(.writeBufferWaterMark, value: .init(low: limit / 2, high: limit))
            .whenFailure { _ in channel.close(promise: nil) }
        delegate.loop.execute { [self] in
            guard !isClosed else { return channel.close(promise: nil) }
            self.channel = channel
            outbox = LinkOutbox(channel, bytesMax: limit, isBranch: !channel.eventLoop.inEventLoop) {
                self.ended(.overloaded)
            }
            delegate.opened(self)
        }
    }

    func ended(_ failure: RegionFailure, detail: String? = nil) {
        delegate.loop.execute { [self] in
            close()
            delegate.closed(self, failure, detail: detail)
        }
    }
}
