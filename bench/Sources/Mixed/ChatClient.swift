import NIOCore

/// The app of a ``SimulatedUser``: it speaks the protocol of one kind of server. It belongs to its event loop.
protocol ChatClient: AnyObject {
    var isOnline: Bool { get }
    /// Whether the person is offline on purpose.
    var isAway: Bool { get }
    /// Connections that ended unexpectedly.
    var disconnects: Int { get }

    func connect() -> EventLoopFuture<Void>
    func goAway()
    func comeBack()
    /// Closes the connection at the end of the run.
    func close()
    /// Runs the timers that are due.
    func wake()
    func type(to conversation: Conversation)
    func write(_ body: [UInt8], to conversation: Conversation)
    /// Reports the messages that the person wanted to read as read.
    func read()
}

/// The kind of server that a workload runs on.
enum ChatService: Sendable {
    case roost
    case xmpp(XMPPChatClient.Features)

    /// Whether every message must arrive once and in order. XMPP does not promise that to a client that leaves.
    var isReliable: Bool {
        if case .roost = self { true } else { false }
    }

    /// The size of a body that takes this many bytes on the wire. XMPP carries Base64.
    func bodyBytes(forWire bytes: Int) -> Int { isReliable ? bytes : bytes * 3 / 4 }

    func client(for user: SimulatedUser, in workload: MixedWorkload) -> any ChatClient {
        switch self {
        case .roost: RoostChatClient(for: user, in: workload)
        case .xmpp(let features): XMPPChatClient(for: user, in: workload, features)
        }
    }
}
