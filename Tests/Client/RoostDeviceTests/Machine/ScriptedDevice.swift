import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames
import Testing

/// A machine whose frames and answers a test writes by hand.
struct ScriptedDevice {
    var machine: DeviceMachine
    var now = DeviceMachine.Time(instant: .zero, wallTime: 1_800_000_000_000)
    private(set) var records: [[UInt8]: [UInt8]] = [:]
    private(set) var history: [HistoryChange] = []
    private(set) var requests: [KeyRequest] = []
    private(set) var frames: [ClientFrame] = []

    /// Connects a new device, which then asks for its account's chain.
    init(new name: String, _ id: DeviceID, seed: UInt64 = 0) throws {
        let random = GeneratedRandomness(SeededRandom(seed: id.rawValue + 1000 * seed))
        machine = try DeviceMachine(user: try #require(UserName(name)), device: id, random: random)
        connect()
    }

    /// Connects the first device of an account.
    init(_ name: String, _ id: DeviceID, seed: UInt64 = 0) throws {
        try self.init(new: name, id, seed: seed)
        try answer(.refused(code: "NO_KEYS", text: ""))
        guard case .appendEntries(let entries, at: 0) = try answer(.done) else { throw Refused(.chain, "no chain") }
        try answer(.keys(ScriptedDevice.keys(of: user, entries)))
        try answer(.done)
    }

    var user: UserName { machine.encryption.user }
    var own: OwnDevice { machine.encryption.keys.own }

    /// What the nodes have of this account.
    var keys: KeysAnswer {
        let keys = machine.encryption.keys
        return ScriptedDevice.keys(of: user, keys.ownChain.entries, [own.device: keys.prekeys.all[0].published])
    }

    static func keys(of user: UserName, _ entries: [[UInt8]], _ prekeys: [DeviceID: [UInt8]] = [:]) -> KeysAnswer {
        KeysAnswer(
            user: user, identity: Primitives.hash(entries[0]), length: entries.count, from: 0, entries: entries,
            prekeys: prekeys)
    }

    var shown: [Content] { history.compactMap { if case .show(let message, _) = $0 { message.content } else { nil } } }

    mutating func commit() {
        let step = machine.takeStep()
        for record in step.records { records[record.key] = record.value }
        history += step.history
        for case .request(let request) in step.effects { requests.append(request) }
        for case .write(let frame) in step.effects { frames.append(frame) }
    }

    mutating func connect() {
        machine.connected(now: now)
        receive(.welcome(.init(user: Address(user), device: own.device, node: "n1", window: 64)))
        frames = []
    }

    mutating func receive(_ frame: ServerFrame) {
        machine.received(frame, now: now)
        commit()
    }

    mutating func refuse(_ send: ClientFrame.Send, _ code: ErrorCode) {
        receive(.error(ErrorFrame(code, "", id: send.id, to: send.to, stream: send.stream, number: send.number)))
    }

    /// Answers the oldest request, and returns it.
    @discardableResult
    mutating func answer(_ answer: EncryptedSession.Answer) throws -> EncryptedSession.Request {
        try #require(!requests.isEmpty)
        let request = requests.removeFirst()
        machine.answered(request, with: answer, now: now)
        commit()
        return request.kind
    }

    /// Answers the requests for the keys of both devices.
    mutating func learn(_ other: ScriptedDevice) throws {
        while case .fetchKeys(let asked, _) = requests.first?.kind {
            try answer(.keys(asked == user ? keys : other.keys))
        }
    }

    mutating func write(_ texts: [String], to other: ScriptedDevice) throws {
        for text in texts { _ = try machine.compose(.text(text), to: Address(other.user), now: now) }
        commit()
    }

    mutating func wait(seconds: UInt64) {
        now.instant = now.instant + .seconds(seconds)
        now.wallTime = now.wallTime + .seconds(seconds)
        machine.wake(now: now)
        commit()
    }

    mutating func takeSends() -> [ClientFrame.Send] {
        defer { frames = [] }
        return frames.compactMap { if case .send(let send) = $0 { send } else { nil } }
    }

    /// A message of this device as its recipient gets it.
    func message(_ send: ClientFrame.Send) -> ServerFrame.Message {
        ServerFrame.Message(
            from: Address(user), key: StreamKey(device: own.device, stream: send.stream), number: send.number,
            content: send.content, sentAt: 1)
    }
}
