import RoostConnection
import RoostCore
import RoostFrames

/// A resident's connection. It acknowledges nothing, so its messages keep waiting.
final class ResidentSession {
    /// The messages that were waiting.
    private(set) var messages: [ServerFrame.Message] = []
    private let name: UserName
    private let connection: ClientConnection

    init(_ resident: Resident, at node: NodeAddress) async throws {
        name = resident.name
        connection = try await ClientConnection.connect(.init(address: node, token: resident.token.text))
        connection.send(.hello(.init(client: "roost-bench")))
        try await read { frame in
            if case .message(let message) = frame { messages.append(message) }
            return frame == .drained
        }
    }

    deinit { connection.close() }

    /// Begins a stream. Returns the time until `sent`, which says that a majority has stored the message.
    func timeOfFirstMessage(to recipient: Resident) async throws -> Duration {
        let stream = StreamID(UInt64.random(in: 2..<1 << 62))
        let content = recipient.message(1, from: recipient)
        let start = ContinuousClock.now
        connection.send(.send(.init(to: recipient.name.text, stream: stream, number: 1, content: content)))
        try await read { if case .sent(_, stream, _, _) = $0 { true } else { false } }
        return start.duration(to: .now)
    }

    private func read(until isLast: (ServerFrame) -> Bool) async throws {
        let deadline = Task { [connection] in
            try await Task.sleep(for: .seconds(Waiting.timeoutSeconds))
            connection.abort()
        }
        defer { deadline.cancel() }
        for await case .frame(let frame) in connection.events {
            if case .error(let error) = frame { throw BenchFailure("\(name) was refused: \(error)") }
            if isLast(frame) { return }
        }
        throw BenchFailure("\(name) lost its connection, or got no answer within \(Waiting.timeoutSeconds) s")
    }
}
