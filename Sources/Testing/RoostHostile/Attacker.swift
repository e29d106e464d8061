import NIOCore
import RoostCore

/// One hostile client at work: its account, its victims and its counts.
///
/// It belongs to one task. Every attack ends at the deadline or after ``actionsMax`` actions.
final class Attacker {
    let plan: HostilePlan
    let index: Int
    /// `nil` for an attacker without an account.
    let account: HostilePlan.Account?
    let deadline: NIODeadline
    var random: SeededRandom
    private(set) var tally = HostileReport.Tally(attackers: 1)
    private let loop: any EventLoop

    /// A safety limit: more than any attack reaches in ten minutes.
    static let actionsMax = 100_000_000
    /// In milliseconds.
    private static let pauseAfterFailure = 200

    init(_ plan: HostilePlan, index: Int, account: HostilePlan.Account?, deadline: NIODeadline, loop: any EventLoop) {
        self.plan = plan
        self.index = index
        self.account = account
        self.deadline = deadline
        self.loop = loop
        random = SeededRandom(seed: plan.seed &* 1_000_003 &+ UInt64(index) &+ (account == nil ? 1 << 40 : 0))
    }

    var isOver: Bool { Task.isCancelled || NIODeadline.now() >= deadline || tally.actions >= Attacker.actionsMax }

    func count(_ answer: String) {
        tally.answers[answer, default: 0] += 1
    }

    func act(_ number: Int = 1) {
        tally.actions += number
    }

    func pause(_ milliseconds: Int) async {
        do {
            try await Task.sleep(for: .milliseconds(milliseconds))
        } catch {
            // The task was cancelled: `isOver` reports it.
        }
    }

    // MARK: Victims

    var victim: String { plan.victims.isEmpty ? "nobody" : plan.victims[random.below(plan.victims.count)] }

    /// The same victim for the whole attack, so that it reaches the limits of one person.
    var favourite: String { plan.victims.isEmpty ? "nobody" : plan.victims[index % plan.victims.count] }

    /// An account that only a few other attackers share.
    var accomplice: HostilePlan.Account? {
        plan.accomplices.isEmpty ? nil : plan.accomplices[index % plan.accomplices.count]
    }

    // MARK: Connections

    private var node: HostilePlan.Node { plan.nodes[(index + tally.actions) % plan.nodes.count] }

    /// The attacker's source address.
    private func source(at node: HostilePlan.Node) -> String? {
        guard node.isLoopback, !plan.sharesAddress else { return nil }
        let host = account == nil ? index / 20 : index
        return "127.\(account == nil ? 77 : 66).\(host / 250).\(host % 250 + 1)"
    }

    /// Connects to the nodes in turn; `nil` after a failure and a pause.
    func connect(receiveBufferBytes: Int? = nil) async -> RawSocket? {
        let node = node
        act()
        do {
            return try await RawSocket.connect(
                to: node, from: source(at: node), receiveBufferBytes: receiveBufferBytes, deadline: deadline, on: loop)
        } catch {
            count("not connected")
            await pause(Attacker.pauseAfterFailure)
            return nil
        }
    }

    /// Opens a WebSocket as the attacker's device, or as `account`, and sends `hello`.
    func webSocket(
        as other: HostilePlan.Account? = nil, window: UInt64 = 0, receiveBufferBytes: Int? = nil
    ) async -> RawWebSocket? {
        guard let socket = await connect(receiveBufferBytes: receiveBufferBytes) else { return nil }
        let (upgraded, answer) = await RawWebSocket.upgrade(
            socket, host: plan.nodes[0].authority, token: (other ?? account)?.token)
        guard let upgraded else {
            count("upgrade \(answer?.status ?? 0)")
            socket.close()
            await pause(Attacker.pauseAfterFailure)
            return nil
        }
        await upgraded.send(Frames.hello(window: window))
        // Wait for `welcome`: before it, a node refuses everything and the attack would have no effect.
        while let words = await upgraded.receive(within: 10_000), !words.isEmpty {
            if words.contains(where: { $0.welcome != nil }) { return upgraded }
            for word in words { if let error = word.error { count(error.code) } }
        }
        count("no welcome")
        socket.close()
        await pause(Attacker.pauseAfterFailure)
        return nil
    }

    /// Uses one connection after another until the attack is over.
    func withConnections(receiveBufferBytes: Int? = nil, _ use: (RawSocket) async -> Void) async {
        while !isOver {
            guard let socket = await connect(receiveBufferBytes: receiveBufferBytes) else { continue }
            await use(socket)
            socket.close()
        }
    }

    /// Uses one WebSocket after another until the attack is over.
    func withWebSockets(window: UInt64 = 0, receiveBufferBytes: Int? = nil, _ use: (RawWebSocket) async -> Void) async {
        while !isOver {
            guard let socket = await webSocket(window: window, receiveBufferBytes: receiveBufferBytes) else { continue }
            await use(socket)
            socket.socket.close()
        }
    }

    /// Reads the node's frames and counts its errors. Returns false when the connection is over.
    @discardableResult func listen(to socket: RawWebSocket, milliseconds: Int64 = 1) async -> Bool {
        guard let words = await socket.receive(within: milliseconds) else {
            count("closed")
            return false
        }
        for word in words {
            if let error = word.error { count(error.code) }
        }
        return true
    }

    // MARK: HTTP

    /// Encodes a request.
    func request(_ method: String, _ path: String, _ body: String? = nil, headers: String = "") -> String {
        let length = body.map { "Content-Type: application/json\r\nContent-Length: \($0.utf8.count)\r\n" } ?? ""
        let authorization = account.map { "Authorization: Bearer \($0.token)\r\n" } ?? ""
        return
            "\(method) \(path) HTTP/1.1\r\nHost: \(plan.nodes[0].authority)\r\n\(authorization)\(length)\(headers)\r\n"
            + (body ?? "")
    }

    /// Sends a request on a new connection.
    @discardableResult func ask(_ method: String, _ path: String, _ body: String? = nil) async -> RawAnswer? {
        guard let socket = await connect() else { return nil }
        defer { socket.close() }
        await socket.send(request(method, path, body))
        let answer = await socket.answer()
        count(answer.map { $0.code ?? "\($0.status)" } ?? "no answer")
        return answer
    }

    /// Sends one request after another on kept-alive connections until the attack is over.
    func askOnAndOn(_ next: () -> String) async {
        await withConnections { socket in
            while !isOver {
                act()
                guard await socket.send(next()), let answer = await socket.answer() else { break }
                count(answer.code ?? "\(answer.status)")
            }
        }
    }
}
