import Glibc
import NIOCore
import NIOPosix
import RoostCore
import RoostMedia

/// The first handler of a connection that a peer has opened. The first bytes say whether it carries messages or media.
/// Media continue on another event loop, so that they never delay messages.
public final class PeerPortSwitch: ChannelInboundHandler, RemovableChannelHandler {
    /// Raw bytes from the socket.
    public typealias InboundIn = ByteBuffer
    /// The same bytes, without those that announce a media connection.
    public typealias InboundOut = ByteBuffer

    /// The first bytes from a host that wants to join. They are as many as those of a media connection.
    public static let joinMagic: [UInt8] = Array("ROOSTJN1".utf8)
    private static let deadline = TimeAmount.seconds(5)

    private let messages: any PeerPortDelegate
    private let media: any MediaPortDelegate
    private let joins: (@Sendable (any Channel) throws -> Void)?
    private var start = ByteBuffer()
    private var isDecided = false

    /// Creates the handler of one accepted connection. `joins` adds the handlers for a host that wants to join.
    public init(
        messages: any PeerPortDelegate, media: any MediaPortDelegate,
        joins: (@Sendable (any Channel) throws -> Void)? = nil
    ) {
        self.joins = joins
        self.messages = messages
        self.media = media
    }

    /// Starts the deadline for the first bytes. The next handlers learn of the connection once it is decided.
    public func channelActive(context: ChannelHandlerContext) {
        let isolated = NIOLoopBound(self, eventLoop: context.eventLoop)
        let channel = context.channel
        context.eventLoop.scheduleTask(in: PeerPortSwitch.deadline) {
            if !isolated.value.isDecided { channel.close(promise: nil) }
        }
    }

    /// Decides as soon as enough bytes have arrived.
    public func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isDecided else { return context.fireChannelRead(data) }
        var buffer = unwrapInboundIn(data)
        start.writeBuffer(&buffer)
        let magic = MediaHello.magic
        let known = start.readableBytesView.prefix(magic.count)
        if known.elementsEqual(magic) || known.elementsEqual(RegionCallConnection.magic) {
            var add: IncomingMediaHandler.Setup = RegionCallConnection.accept
            if known.elementsEqual(magic) { add = IncomingMediaHandler.add }
            start.moveReaderIndex(forwardBy: magic.count)
            if moveToMediaLoop(context, add) { return }
            decide(context) { try add(context.channel, media) }
        } else if RegionConnection.magic.starts(with: known) {
            guard known.count == magic.count else { return }
            start.moveReaderIndex(forwardBy: known.count)
            decide(context) { try RegionLinkHandler.accept(context.channel, for: messages) }
        } else if known.elementsEqual(PeerPortSwitch.joinMagic) {
            guard let joins else { return context.close(promise: nil) }
            start.moveReaderIndex(forwardBy: known.count)
            decide(context) { try joins(context.channel) }
        } else if !magic.starts(with: known), !RegionCallConnection.magic.starts(with: known),
            !PeerPortSwitch.joinMagic.starts(with: known)
        {
            decide(context) {
                try messages.tls?.secure(context.channel, .accepting, refused: messages.peerMisbehaved)
                try context.pipeline.syncOperations.addHandler(IncomingLinkHandler(delegate: messages))
            }
        }
    }

    /// Continues the connection on the event loop for media. A channel cannot change its loop, so a new one takes a
    /// duplicate of the socket. Returns false for a channel without a socket, and if no file descriptor is free.
    private func moveToMediaLoop(_ context: ChannelHandlerContext, _ add: @escaping IncomingMediaHandler.Setup) -> Bool
    {
        let socket: NIOBSDSocket.Handle?
        do {
            let pipeline = context.pipeline.syncOperations
            socket = try pipeline.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { socket in
                fcntl(socket, F_DUPFD_CLOEXEC, 0)
            }
        } catch {
            return false
        }
        guard let socket, socket >= 0 else { return false }
        isDecided = true
        // This closes only the first descriptor. What the peer has sent meanwhile waits in the socket.
        context.close(promise: nil)
        IncomingMediaHandler.serve(socket, after: start, delegate: media, with: add)
        return true
    }

    private func decide(_ context: ChannelHandlerContext, addHandlers: () throws -> Void) {
        isDecided = true
        do {
            try addHandlers()
        } catch {
            return context.close(promise: nil)
        }
        context.fireChannelActive()
        if start.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(start)) }
        start = ByteBuffer()
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }
}
