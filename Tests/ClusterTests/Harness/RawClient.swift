import NIOCore
import RoostConnection
import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostNemesis

/// A client that sends whatever a test wants, right or wrong, and records every received frame.
actor RawClient {
    private let connection: ClientConnection
    private var reader: Task<Void, Never>?
    private(set) var frames: [ServerFrame] = []
    private(set) var end: SocketEnd?

    /// Connects without sending anything.
    static func connect(
        to node: ClusterNode, header token: String? = nil, encoding: ClientEncoding = .json
    ) async throws -> RawClient {
        let client = RawClient(
            try await ClientConnection.connect(.init(address: node.address, token: token, encoding: encoding)))
        await client.read()
        return client
    }

    /// Connects, logs in and waits until the backlog is complete.
    static func live(
        as user: Credentials, at node: ClusterNode, encoding: ClientEncoding = .json, window: Int = 0
    ) async throws -> RawClient {
        let client = try await connect(to: node, encoding: encoding)
        await client.send(.hello(.init(token: user.token, window: window)))
        try await client.see("welcome") { if case .welcome = $0 { true } else { false } }
        return client
    }

    private init(_ connection: ClientConnection) {
        self.connection = connection
    }

    private func read() {
        reader = Task {
            for await event in connection.events {
                switch event {
                case .frame(let frame): frames.append(frame)
                case .ended(let end): self.end = end
                }
            }
        }
    }

    func send(_ frame: ClientFrame) { connection.send(frame) }

    func send(text: String) { connection.send(encoded: Array(text.utf8)) }

    func stopReading() { connection.setReading(false) }

    func startReading() { connection.setReading(true) }

    func abort() { connection.abort() }

    /// Waits for a frame, which may have arrived already.
    func see(_ what: String, where condition: (ServerFrame) -> Bool) async throws {
        try await wait(for: "\(what); got \(frames.suffix(5)), end \(String(describing: end))") {
            frames.contains(where: condition)
        }
    }

    /// Sends a frame, and waits for the error that follows.
    func refusal(of frame: ClientFrame) async throws -> ErrorFrame {
        try await nextError(of: "\(frame)".prefix(80)) { send(frame) }
    }

    func refusal(ofText text: String) async throws -> ErrorFrame {
        try await nextError(of: text.prefix(80)) { send(text: text) }
    }

    private func nextError(of what: some StringProtocol, _ act: () -> Void) async throws -> ErrorFrame {
        let before = errors.count
        act()
        try await wait(for: "a refusal of \(what); got \(frames.suffix(3))") {
            errors.count > before
        }
        return errors[before]
    }

    private var errors: [ErrorFrame] {
        frames.compactMap { if case .error(let error) = $0 { error } else { nil } }
    }

    var messages: [ServerFrame.Message] {
        frames.compactMap { if case .message(let message) = $0 { message } else { nil } }
    }

    func closeCode() async throws -> CloseCode? {
        try await wait(for: "the end; got \(frames.suffix(5))") { end != nil }
        return end?.code
    }

    /// Checks that the node answers a ping.
    func isAlive(nonce: UInt64) async throws {
        send(.ping(nonce: nonce))
        try await see("pong \(nonce)") { $0 == .pong(nonce: nonce) }
    }
}
