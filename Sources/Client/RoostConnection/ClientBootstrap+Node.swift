import NIOCore
import NIOPosix
import RoostTLS

extension ClientBootstrap {
    /// Connects to a node. With TLS, succeeds only once the node has shown a valid certificate for its host.
    func connect(to address: NodeAddress) -> EventLoopFuture<any Channel> {
        let timeout = TimeAmount.seconds(Int64(NodeResources.connectSecondsMax))
        let connected = connectTimeout(timeout).connect(host: address.host, port: address.port)
        guard address.usesTLS else { return connected }
        let tls = ClientTLS.http1
        return connected.flatMap { tls.secure($0, host: address.host, timeout: timeout) }
    }
}
