import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames

/// Asks the nodes for the account's password mark and logins: on each connection, and after each of their hints.
struct AccountWatch {
    typealias Failure = RoostClient.Failure

    /// A node answers this `ping` at once, and again after each change of the account.
    private static let nonce: UInt64 = 0x6C6F_6769_6E73
    /// Each owner of the account sends a hint, the first one before the change is decided.
    private static let pause: TimeSpan = .milliseconds(500)

    /// The account's devices that are logged in, by the latest answer on this connection.
    private var logins: [String]?
    private var task: Task<Void, Never>?
    private var isDue: Bool = false
    private var hasAsked: Bool = false
    /// The requests for a new password that are on their way.
    private var ownChanges: Int = 0
    /// Rises with each stored change.
    private var revision: Int = 0

    static func isHint(_ frame: ServerFrame) -> Bool {
        if case .pong(let number) = frame { number == nonce } else { false }
    }

    mutating func disconnected() {
        task?.cancel()
        (task, hasAsked, logins) = (nil, false, nil)
    }

    static func receive(_ frames: [ServerFrame], by client: isolated RoostClient) {
        for frame in frames {
            switch frame {
            case .welcome(let welcome):
                for device in welcome.endingDevices {
                    let end: Date = Date(milliseconds: Int64(remote: device.endsAt))
                    client.emit(.notice(.deviceIdle(device.id.rawValue, removedAt: end)))
                }
            case .drained: client.network.link?.send([.ping(nonce: nonce)])
            case .pong where isHint(frame):
                client.network.watch.isDue = true
                if client.network.watch.task == nil { client.network.watch.task = Task { await run(client) } }
            default: break
            }
        }
    }

    private static func run(_ client: isolated RoostClient) async {
        while client.network.watch.isDue {
            if client.network.watch.hasAsked, await !RoostClient.sleep(pause) { return }
            client.network.watch.isDue = false
            do {
                try await ask(client)
            } catch {
                guard await RoostClient.sleep(.seconds(10)) else { return }
                client.network.watch.isDue = true
            }
            if Task.isCancelled { return }
        }
        client.network.watch.task = nil
    }

    private static func ask(_ client: isolated RoostClient) async throws(Failure) {
        defer { if !Task.isCancelled { client.network.watch.hasAsked = true } }
        let answer: KnownLogins.Answer = try await client.request(.GET, "/v1/devices", as: KnownLogins.Answer.self)
        try await client.wait(to: "set the password") { client.network.watch.ownChanges == 0 }
        guard !Task.isCancelled else { throw .cancelled }
        try change(of: client) { $0.take(answer) }
        client.network.watch.logins = answer.devices.map(\.device)
        if try client.read({ try !Restores($0).doubted.isEmpty }) {
            try client.step { try markOrphans(in: $0.history, of: client) }
        }
        guard client.state == .ready, let device = client.login.device else { return }
        let chain: DeviceChain = try client.ownChain()
        // A thief's device would not announce what it has added to the chain.
        if let linked = answer.linked, Set(linked) != Set(chain.devices.map { String($0.id) }) {
            try await client.refreshKeys(of: chain.user)
        }
        let code: UInt64? = try client.ownChain().code(endedBesides: device)?.rawValue
        try change(of: client) { $0.take(endedCode: code) }
    }

    /// Does nothing until this connection has the logins, and the keys for its backlog.
    static func markOrphans(in history: History, of client: isolated RoostClient) throws {
        guard case .online = client.connection, let logins = client.network.watch.logins else { return }
        try Restores(history).markOrphans(client.machine, logins: logins)
    }

    /// The same at the end of a step, if that has changed the own chain or brought a message of a lost time.
    static func markOrphans(in history: History, of client: isolated RoostClient, sinceHead head: [UInt8]?) throws {
        guard history.effects.mayHaveOrphans || head != client.machine?.encryption.keys.ownChain.head else { return }
        try markOrphans(in: history, of: client)
    }

    /// Gives this connection's first question up to two seconds, because the program may exit next.
    static func settle(_ client: isolated RoostClient) async {
        for _ in 0..<400 {
            guard client.connection.isConnected, !client.network.watch.hasAsked,
                await RoostClient.sleep(.milliseconds(5))
            else { return }
        }
    }

    /// Runs a request that sets the password, so that it causes no warning here.
    static func setPassword(
        of client: isolated RoostClient,
        by request: @Sendable (_ token: String, [NodeAddress]) async throws -> HTTPAnswer
    ) async throws(Failure) {
        client.network.watch.ownChanges += 1
        defer {
            client.network.watch.ownChanges -= 1
            client.wakeWaiters()
        }
        let token: String = try client.credentials().token
        let answer: HTTPAnswer
        do {
            answer = try await request(token, client.network.nodes)
        } catch {
            throw Failure(error)
        }
        guard answer.isSuccess else { throw Failure(answer) }
        guard client.login.owner != nil else { throw .notLoggedIn }
        client.backgroundStep { try Restores($0.history).noteChange(.PUT, "/v1/me/password", &client.machine) }
        guard let mark = answer.headers.first(name: "Roost-Password-Mark") else { return }
        try change(of: client) { $0.noteOwnPassword(mark) }
    }

    static func change<Value: Sendable>(
        of client: isolated RoostClient, _ body: @Sendable (inout KnownLogins) -> Value
    ) throws(Failure) -> Value {
        let device: UInt64? = client.login.device?.rawValue
        let stored: KnownLogins? = try client.read { try $0.value(KnownLogins.self, named: KnownLogins.settingName) }
        let old: KnownLogins = stored.flatMap { $0.device == device ? $0 : nil } ?? KnownLogins(device: device)
        var known: KnownLogins = old
        let value: Value = body(&known)
        guard known != old else { return value }
        try client.read { try $0.setValue(known, named: KnownLogins.settingName) }
        client.network.watch.revision += 1
        client.wakeWaiters()
        return value
    }

    /// Waits for a warning; `nil` when the client is closed or the task is cancelled.
    static func warning(besides seen: Set<AccountWarning>, of client: isolated RoostClient) async throws(Failure)
        -> AccountWarning?
    {
        var revision: Int?
        while !Task.isCancelled, client.store != nil {
            if revision != client.network.watch.revision {
                revision = client.network.watch.revision
                let open: [AccountWarning] = try change(of: client) { $0.warnings }
                if let warning = open.first(where: { !seen.contains($0) }) { return warning }
            }
            await client.nextChange()
        }
        return nil
    }
}
