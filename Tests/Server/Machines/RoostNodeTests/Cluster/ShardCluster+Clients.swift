import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// Clients, and the frames that they have received.
extension ShardCluster {
    struct Client {
        let place: Place
        let token: GatewayToken
        let user: Address
    }

    /// Connects a device. `window` is the maximum number of unacked messages; 0 for the default.
    mutating func connect(_ name: UserName, _ device: DeviceID, at node: Int = 0, shard: Int = 0, window: Int = 0)
        -> Client
    {
        var token: GatewayToken = 0
        act(at: node, shard: shard) { machine, now, _ in token = machine.clientOpened(bearerToken: nil, now: now) }
        let client = Client(place: Place(node: node, shard: shard), token: token, user: Address(name))
        say(.hello(.init(token: ShardCluster.token(name, device).text, window: window)), client)
        return client
    }

    /// Connects the device of an account from `register`.
    mutating func connect(_ name: String, node: Int, shard: Int = 0, window: Int = 0) throws -> Client {
        connect(try #require(UserName(name)), ShardCluster.onlyDevice, at: node, shard: shard, window: window)
    }

    mutating func say(_ frame: ClientFrame, _ client: Client) {
        switch frame {
        case .ack, .read: if pausesBeforeAcks { now = now + .milliseconds(40) }
        default: break
        }
        say([frame], client)
    }

    mutating func say(_ frames: [ClientFrame], _ client: Client) {
        let wallTime = wallTime(of: client.place.node)
        act(at: client.place.node, shard: client.place.shard) {
            $0.clientSent(frames, session: client.token, now: $1, wallTime: wallTime, into: &$2)
        }
    }

    mutating func send(_ number: StreamNumber, to: String, from client: Client, isRetry: Bool = false) {
        let content = MessageContent(MessageHeader(), body: [UInt8(number.rawValue)])
        say(.send(.init(to: to, stream: 1, number: number, content: content, isRetry: isRetry)), client)
    }

    mutating func leave(_ client: Client) {
        act(at: client.place.node, shard: client.place.shard) {
            $0.clientClosed(session: client.token, now: $1, into: &$2)
        }
    }

    /// Stops a node's sessions, as before its shutdown.
    mutating func drain(_ node: Int) {
        act(at: node) { $0.drain(reason: "", spreadMilliseconds: 0, now: $1, into: &$2) }
    }

    /// Passes a reply to a client's node, as if another node had sent it. `session` defaults to the client's.
    mutating func reply(_ kind: GatewayReply.Kind, by node: Int, to client: Client, session: GatewayToken? = nil) {
        let (peer, reply) = (ids[node], GatewayReply(token: session ?? client.token, kind: kind))
        act(at: client.place.node) { $0.peerSent(.reply(reply), from: peer, now: $1, into: &$2) }
    }

    // MARK: Received frames

    /// The frames that a client has received since the last call.
    mutating func receivedWithTimes(_ client: Client) -> [ServerFrame] {
        defer { frames[client.token] = [] }
        return frames[client.token] ?? []
    }

    /// The same, without the times in `sent` frames.
    mutating func received(_ client: Client) -> [ServerFrame] {
        receivedWithTimes(client).map { frame in
            guard case .sent(let to, let stream, let upTo, _) = frame else { return frame }
            return .sent(to: to, stream: stream, upTo: upTo)
        }
    }

    /// The numbers of the messages that arrived since the last call.
    mutating func messages(_ client: Client) -> [StreamNumber] {
        received(client).compactMap { frame in
            if case .message(let message) = frame { return message.number }
            return nil
        }
    }

    /// The codes of the errors that arrived since the last call.
    mutating func errors(_ client: Client) -> [ErrorCode] {
        received(client).compactMap { frame in
            if case .error(let error) = frame { return error.code }
            return nil
        }
    }

    /// The receipts that arrived since the last call.
    mutating func receipts(_ client: Client) -> [StreamReceipt] {
        received(client).compactMap { frame in
            if case .receipt(let receipt) = frame { return receipt }
            return nil
        }
    }

    /// The messages that arrived since the last call, with their contents.
    mutating func deliveries(_ client: Client) -> [ServerFrame.Message] {
        received(client).compactMap { if case .message(let message) = $0 { message } else { nil } }
    }

    /// The `sent` frames and errors that arrived since the last call.
    mutating func outcomes(_ client: Client) -> [String] {
        received(client).compactMap { frame in
            switch frame {
            case .sent(_, _, let upTo, _): "sent \(upTo)"
            case .error(let error): "\(error.code) \(error.number)"
            default: nil
            }
        }
    }

    func closeCode(_ client: Client) -> CloseCode? {
        closed[client.token]
    }

    /// The numbers of the messages that a session got since the last call.
    mutating func numbers(_ session: Client) -> [String] {
        take(session) { if case .message(let message) = $0 { "\(message.number)" } else { nil } }
    }

    /// The presence states that a session was shown since the last call.
    mutating func states(_ session: Client) -> [String] {
        take(session) { frame in
            guard case .presence(let user, let state) = frame else { return nil }
            switch state {
            case .unknown: return "\(user) ?"
            case .online: return "\(user) online"
            case .offline(let milliseconds): return "\(user) \(milliseconds == 0 ? "never" : "offline")"
            }
        }
    }

    /// The typing notices that a session was shown since the last call.
    mutating func typings(_ session: Client) -> [String] {
        take(session) { frame in
            guard case .typing(let typing) = frame else { return nil }
            let group = typing.group.map { " in \($0)" } ?? ""
            return "\(typing.from)\(typing.isRecording ? " records" : "") \(typing.milliseconds)\(group)"
        }
    }

    private mutating func take(_ session: Client, _ text: (ServerFrame) -> String?) -> [String] {
        let all = frames[session.token] ?? []
        frames[session.token] = all.filter { text($0) == nil }
        return all.compactMap(text)
    }

    /// Bytes of the waiting messages on a node.
    func pendingBytes(_ node: Int) -> Int { machines[node][0].counts.pendingBytes }

    /// Number of waiting messages on each node.
    var pending: [Int] { machines.map { $0[0].counts.pendingMessages } }
}
