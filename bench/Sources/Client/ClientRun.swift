import Foundation
import NIOHTTP1
import RoostClient
import RoostConnection
import RoostCore
import RoostEncryption
import RoostFrames

/// Two people with the library. In `measure` only one client runs at a time, so the process's CPU time is its own.
struct ClientRun {
    typealias Times = ClientReport.Times

    static let text = String(repeating: "dinner at eight, ok?", count: 10)
    static let conversations = 100

    let node: NodeAddress
    let name: String
    let directory: URL
    private let password = UUID().uuidString

    private var writer: String { "\(name)-writer" }
    private var reader: String { "\(name)-reader" }

    init(at node: String, below folder: String) async throws {
        self.node = try NodeAddress(node)
        name = "bench-\(String(UInt32.random(in: .min ... .max), radix: 36))"
        directory = URL(filePath: folder).appending(path: name)
        try await Drafts.find(amongReady: [self.node])
    }

    /// Messages a second, while both clients run.
    func rate(of messages: Int) async throws -> Double {
        let (alice, bob): (RoostClient, RoostClient) = try await meet()
        let start: ContinuousClock.Instant = .now
        async let arrival: Void = receive(messages, on: bob)
        for _ in 0..<messages { try await alice.send(ClientRun.text, to: reader) }
        await arrival
        let seconds: Double = start.duration(to: .now).seconds
        await alice.close()
        await bob.close()
        return Double(messages) / seconds
    }

    func measure(messages: Int, history: Int) async throws -> ClientReport {
        var (alice, bob) = try await meet()
        let device = await bob.deviceID
        await bob.close()

        let encrypted = try await Times(repeating: messages) { try await send(from: alice) }
        let receiving = try await Times(repeating: 1) {
            bob = try await open(reader)
            await receive(messages, on: bob)
        }
        await bob.close()

        // A bare socket takes the place of the reader's device.
        let replaced = device.map { DeviceID($0) }
        let token = try await NodeResources(node).logIn(reader, password: password, replacing: replaced).token
        let socket = try await connect(token: token)
        try await send(from: alice)
        let bytes = try await next(on: socket) {
            if case .message(let got) = $0 { got.content.body.count } else { nil }
        }
        await alice.close()
        let (plain, bare) = try await sendPlain(messages, on: socket)
        socket.close()
        // The writer's client could not read the plain messages.
        _ = try await NodeResources(node).request(.DELETE, "/v1/conversations/\(writer)", token: token)

        try fill(with: history)
        let opening = try await Times(repeating: 1) {
            alice = try await open(writer)
            _ = try await alice.messages(in: try await alice.conversations().first?.id)
        }
        let searching = try await Times(repeating: 1) { _ = try await alice.search("dinner 77") }
        let scrubbing = try await Times(repeating: 1) {
            try await alice.deleteLocally(1)
            await alice.close()
        }
        return ClientReport(
            messages: messages, addedBytes: bytes - ClientRun.text.utf8.count, encrypted: encrypted, plain: plain,
            bare: bare, receivingCPU: receiving.cpu / Double(messages), history: history, opening: opening,
            searching: searching, scrubbing: scrubbing)
    }

    /// The writer and the reader. After this, the writer's messages carry no handshake.
    private func meet() async throws -> (RoostClient, RoostClient) {
        let (alice, bob): (RoostClient, RoostClient) = (try await open(writer), try await open(reader))
        try await alice.register(name: writer, password: password)
        try await bob.register(name: reader, password: password)
        try await bob.send("hello", to: writer)
        await receive(1, on: alice)
        return (alice, bob)
    }

    private func open(_ user: String) async throws -> RoostClient {
        try await RoostClient.open(directory: directory.appending(path: user), node: node.description)
    }

    private func connect(token: String) async throws -> ClientConnection {
        let socket = try await ClientConnection.connect(.init(address: node, token: token))
        socket.send(.hello(.init(client: "roost-bench")))
        try await next(on: socket) { (frame: ServerFrame) -> Void? in
            // A new device gets what the owners have not deleted yet, which can be more than its window.
            if case .message(let old) = frame { socket.send(.ack(old.key, upTo: old.number)) }
            return frame == .drained ? () : nil
        }
        return socket
    }

    private func send(from client: RoostClient) async throws {
        try await client.send(ClientRun.text, to: reader)
        try await client.flush()
    }

    private func receive(_ count: Int, on client: RoostClient) async {
        var rest = count
        for await case .message(let message) in client.events where !message.isOwn {
            rest -= 1
            if rest == 0 { return }
        }
    }

    /// The library cannot send plain text. This does the same two transactions on its history, without the machine.
    private func sendPlain(_ count: Int, on socket: ClientConnection) async throws -> (stored: Times, bare: Times) {
        var number: UInt64 = 0
        func transmit() async throws {
            number += 1
            let content = MessageContent(MessageHeader(), body: Array(ClientRun.text.utf8))
            socket.send(
                .send(
                    .init(
                        id: number, to: writer, stream: 1, number: StreamNumber(clamping: number), content: content,
                        isRetry: false)))
            try await next(on: socket) { if case .sent = $0 { () } else { nil } }
        }
        let store = try Store(directory: directory.appending(path: "plain"))
        let stored = try await Times(repeating: count) {
            try store.transaction(user: reader, now: 0) {
                try $0.write(.text(ClientRun.text), to: writer)
                try $0.handOver { _, _ in 1 }
            }
            try await transmit()
            try store.transaction(user: reader, now: 0) { try $0.sent(1, hash: hash(number), at: nil) }
        }
        try store.close()
        return (stored, try await Times(repeating: count, transmit))
    }

    private func next<Value>(on socket: ClientConnection, _ match: (ServerFrame) -> Value?) async throws -> Value {
        for await case .frame(let frame) in socket.events {
            if case .error(let error) = frame { throw BenchFailure("the node refused a message: \(error.text)") }
            if let value = match(frame) { return value }
        }
        throw BenchFailure("the node closed the connection")
    }

    /// Stores unread messages as the library does when they arrive.
    private func fill(with count: Int) throws {
        let store = try Store(directory: directory.appending(path: writer))
        for batch in Array(0..<UInt64(count)).chunks(of: 1000) {
            try store.transaction(user: writer, now: 0) { history in
                for number in batch {
                    let author = "friend-\(number % UInt64(ClientRun.conversations))"
                    let position = Arrival.Position(
                        sender: author, key: StreamKey(device: 1, stream: 1), number: StreamNumber(clamping: number + 1)
                    )
                    try history.receive(
                        .text("\(number) \(ClientRun.text)"), hash: hash(number),
                        Arrival(
                            conversation: author, author: author, time: WallTime(clamping: number), position: position))
                }
            }
        }
        try store.close()
    }

    private func hash(_ number: UInt64) -> MessageID { MessageID(ofPayload: Array(String(number).utf8)) }
}
