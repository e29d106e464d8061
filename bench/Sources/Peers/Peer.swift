import ArgumentParser
import RoostConnection
import RoostCore
import RoostFrameCodec

/// A server that Roost is compared with.
enum Peer: String, CaseIterable, ExpressibleByArgument {
    case relay, mosquitto, ejabberd, nats

    var target: any LoadTarget {
        switch self {
        case .relay: RoostTarget(encoding: .proto)
        case .mosquitto: BrokerTarget.mqtt
        case .nats: BrokerTarget.nats
        case .ejabberd: XMPPTarget()
        }
    }

    var protocolName: String {
        switch self {
        case .relay: "proto"
        case .mosquitto: "mqtt"
        case .ejabberd: "xmpp"
        case .nats: "nats"
        }
    }

    /// The credentials of a client. These servers only run for the comparison, so the password is no secret.
    func credentials(_ number: Int) -> Credentials {
        switch self {
        case .relay: RelayServer.credentials(UInt64(number))
        case .mosquitto, .ejabberd, .nats: Credentials(user: "bench-\(number)", device: 0, token: "bench-password")
        }
    }
}

/// The address of the server.
struct PeerOptions: ParsableArguments {
    @Argument(help: "Kind of the server: relay, mosquitto, ejabberd or nats.")
    var peer: Peer

    @Option(help: "Its address, as 127.0.0.1:1883.")
    var address: String

    @Option(help: "Process id of the server; by default it is found by the port.")
    var pid: Int?

    func server() throws -> (address: NodeAddress, process: ServerProcess) {
        try server(at: NodeAddress(address), pid: pid)
    }

    func server(at address: NodeAddress, pid: Int?) throws -> (address: NodeAddress, process: ServerProcess) {
        if let pid { return (address, ServerProcess(pid: pid, name: peer.rawValue)) }
        guard let found = try ServerProcess.listening(on: [address]).first else {
            throw BenchFailure("no process of this machine listens on \(address.authority)")
        }
        return (address, ServerProcess(pid: found.pid, name: peer.rawValue))
    }
}
