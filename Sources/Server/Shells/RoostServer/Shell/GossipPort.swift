import NIOCore
import NIOPosix
import RoostCore
import RoostMembership
import RoostTransport

/// The UDP socket of the gossip protocol.
final class GossipPort: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    typealias OutboundOut = AddressedEnvelope<ByteBuffer>

    /// The maximum age of a cached name lookup. Every member gets a packet every few seconds, and a member that returns
    /// with a new address announces itself.
    private static let nameAgeMax = TimeAmount.seconds(10)

    private unowned let control: ControlShell
    private let codec: GossipCodec
    private var context: ChannelHandlerContext?
    private var reach = Reach(local: nil)

    /// The addresses that the socket can send to. A send that the kernel refuses would close the socket, so it is never
    /// tried.
    private struct Reach {
        /// The address that the socket is bound to.
        let local: IPAddress?
        let isIPv6: Bool

        init(local: SocketAddress?) {
            self.local = local.map { IPAddress(of: $0) }
            isIPv6 = if case .v6 = local { true } else { false }
        }

        func includes(_ endpoint: IPEndpoint) -> Bool {
            guard let local, !endpoint.address.isUnspecified, !Reach.needsInterface(endpoint.address) else {
                return false
            }
            // A socket on `::` also reaches IPv4.
            if local.isUnspecified { return isIPv6 || endpoint.address.ipv4 != nil }
            guard (local.ipv4 == nil) == (endpoint.address.ipv4 == nil) else { return false }
            return !local.isLoopback || endpoint.address.isLoopback
        }

        /// Whether the address is link-local IPv6 (`fe80::/10`), which is useless without the name of an interface.
        private static func needsInterface(_ address: IPAddress) -> Bool { address.high >> 54 == 0xFE80 >> 6 }
    }

    init(control: ControlShell, codec: GossipCodec) {
        self.control = control
        self.codec = codec
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
    }

    func channelActive(context: ChannelHandlerContext) {
        reach = Reach(local: context.localAddress)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let envelope = unwrapInboundIn(data)
        guard let sender = IPEndpoint(envelope.remoteAddress),
            let datagram = codec.decode(Array(envelope.data.readableBytesView), from: sender)
        else { return }
        control.received(datagram, from: sender)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // ICMP errors report peers that are down. Gossip detects those by itself.
    }

    /// Sends a datagram. It is lost if the name is unknown or the socket cannot reach the address.
    func send(_ datagram: GossipDatagram, to target: GossipTarget) {
        switch target {
        case .endpoint(let endpoint):
            send(datagram, to: [endpoint])
        case .address(let address):
            guard let loop = context?.eventLoop else { return }
            PeerNames.system.endpoints(of: address, refreshedAfter: GossipPort.nameAgeMax, on: loop)
                .assumeIsolated().whenSuccess { self.send(datagram, to: $0) }
        }
    }

    private func send(_ datagram: GossipDatagram, to endpoints: [IPEndpoint]) {
        guard let context, let endpoint = endpoints.first(where: reach.includes) else { return }
        let target = SocketAddress(endpoint, isIPv6: reach.isIPv6)
        let buffer = ByteBuffer(bytes: codec.encode(datagram))
        context.writeAndFlush(wrapOutboundOut(AddressedEnvelope(remoteAddress: target, data: buffer)), promise: nil)
    }
}
