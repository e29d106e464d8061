import RoostCore
import RoostEncryption
import RoostFrames

/// All protocol rules of an encrypting client: a ``ClientSession`` that carries the bodies of an `EncryptedSession`.
///
/// The shell passes any number of events, such as all frames of one read. Then it calls ``takeStep()`` and carries out
/// the result. The process may be killed at any moment.
public struct DeviceMachine: Sendable {
    /// The two clocks of the device.
    public struct Time: Equatable, Sendable {
        /// The monotonic clock.
        public var instant: Instant
        /// The wall clock. It may be wrong: the machine never compares it with another clock.
        public var wallTime: WallTime

        /// Creates a time.
        public init(instant: Instant, wallTime: WallTime) {
            self.instant = instant
            self.wallTime = wallTime
        }
    }

    /// Chains, member lists, safety numbers and the counts of failures.
    public internal(set) var encryption: EncryptedSession
    /// Whether messages without encryption are shown. It is not saved with the records.
    public var showsUnencrypted = false
    /// When people were blocked. It is not saved with the records.
    public var blockedTimes: BlockTimes = BlockTimes()
    var session: ClientSession
    var random: any Randomness & Sendable
    var step = DeviceStep()
    /// The records of the encryption that the next step saves.
    var changes: Set<SessionRecord> = []
    /// The streams as the database has them.
    var saved: ClientSession.State
    /// Counts the connections that have ended.
    var connection: UInt64 = 0
    var isDrainedDue = false
    var reports = ReportState()
    var positionsAsked: [Address: PositionQuestion] = [:]
    /// The time of the current event.
    private(set) var instant = Instant.zero
    /// The wall clock at the zero of the monotonic one. It never falls, or a corrected clock would stop all timers.
    private var wallAtZero: WallTime = 0
    private var wakeAt: Instant = Instant.zero + DeviceMachine.wakePause

    private static let wakePause = TimeSpan.seconds(1)
    /// While this many messages wait for keys, nothing is acknowledged, so the nodes keep the rest of the backlog. With
    /// a window of 64 messages, this stays below the 200 unread messages that are kept of one person.
    private static let openingMax = 100

    /// Makes the keys of a device that has just logged in. The first step saves them. When the device connects, it
    /// begins the account's chain and reports `listed`, or it reports `mustBeLinked`.
    public init(user: UserName, device: DeviceID, random: some Randomness & Sendable) throws(Refused) {
        var random = random
        let own = try OwnDevice(user: user, device: device, random: &random)
        self.init(EncryptedSession(own: own), ClientSession.State(), random: random)
        changes = [.keys(.device)]
    }

    /// Restores a machine from all of its records.
    public init(records: [[UInt8]: [UInt8]], random: some Randomness & Sendable) throws(ByteReaderError) {
        var encrypted: [SessionRecord: [UInt8]] = [:]
        for (key, value) in records where try RecordKind(of: key) == .encryption {
            encrypted[try SessionRecord(Array(key.dropFirst()))] = value
        }
        self.init(try EncryptedSession(encrypted), try ClientSession.State(records), random: random)
    }

    private init(_ encryption: EncryptedSession, _ state: ClientSession.State, random: some Randomness & Sendable) {
        var random = random
        let seed = random.bytes(8).reduce(0) { $0 << 8 | UInt64($1) }
        self.encryption = encryption
        self.random = random
        saved = state
        session = ClientSession(state: state, seed: seed)
    }

    /// Whether the session is authenticated now.
    public var isOnline: Bool { session.isOnline }

    /// Whether the receipts of the first or the latest connection are still to come.
    package var holdsReceipts: Bool { !session.hasDrained }

    /// The number of messages that are not `sent` yet, including those with keys.
    public var unsentCount: Int { encryption.draftCount }

    /// When to call ``wake(now:)``.
    public var nextDeadline: Instant {
        isOnline ? min(session.nextDeadline, wakeAt) : session.nextDeadline
    }

    /// Returns what the events since the last call have led to.
    public mutating func takeStep() -> DeviceStep {
        let opening = encryption.openingCount
        if isOnline {
            // A device that is not linked can open nothing, so its `ack` would be a false `delivered`.
            let mayAcknowledge = encryption.isListed && opening < DeviceMachine.openingMax
            let waiting = mayAcknowledge ? reportUnopened() : []
            askPositions()
            perform(encryption.postReports())
            if mayAcknowledge {
                withSession { session, _, actions in
                    session.hold(waiting, into: &actions)
                    session.readCycleEnded(into: &actions)
                }
            }
        }
        if isDrainedDue, opening == 0 {
            isDrainedDue = false
            step.effects.append(.drained)
            // Copies leave at the next wake, and a script does not wait long for them.
            if encryption.repeatCount > 0 { wakeAt = instant }
        }
        step.records = changes.sorted().map {
            DeviceStep.Record(key: [RecordKind.encryption.rawValue] + $0.bytes, value: encryption.bytes(of: $0))
        }
        step.records += session.state.records(changedSince: saved)
        saved = session.state
        changes = []
        defer { step = DeviceStep() }
        return step
    }

    // MARK: Events of the shell

    /// A WebSocket is open.
    public mutating func connected(now: Time) {
        advance(to: now)
        withSession { $0.connected(now: $1, into: &$2) }
    }

    /// The connection ended or could not be opened.
    public mutating func disconnected(_ end: SocketEnd, now: Time) {
        advance(to: now)
        forgetConnection()
        withSession { $0.disconnected(end, now: $1, into: &$2) }
    }

    /// The app closes the client.
    public mutating func stop() {
        forgetConnection()
        withSession { session, _, actions in session.stop(into: &actions) }
    }

    /// An HTTP request has ended.
    public mutating func answered(_ request: KeyRequest, with answer: EncryptedSession.Answer, now: Time) {
        answered([(request, answer)], now: now)
    }

    /// Several requests have ended together.
    public mutating func answered(_ outcomes: [(KeyRequest, EncryptedSession.Answer)], now: Time) {
        advance(to: now)
        let current = outcomes.filter { $0.0.connection == connection }.map { ($0.0.kind, $0.1) }
        var fetched: [(UserName, Int, EncryptedSession.Answer)] = []
        for case (.fetchKeys(let user, _), let answer) in current {
            fetched.append((user, encryption.keys[user].chain.entries.count, answer))
        }
        if !current.isEmpty { perform(encryption.answered(current, now: wall, random: &random)) }
        for (user, known, answer) in fetched { checkedKeys(of: user, known: known, answer) }
    }

    /// ``nextDeadline`` has passed.
    public mutating func wake(now: Time) {
        advance(to: now)
        wakeAt = instant + DeviceMachine.wakePause
        positionsAsked = positionsAsked.filter { $0.value != .failed }
        withSession { $0.wake(now: $1, into: &$2) }
        perform(encryption.wake(now: wall, random: &random))
    }

    mutating func forgetConnection() {
        connection += 1
        isDrainedDue = false
        reports = ReportState()
        positionsAsked = [:]
        encryption.disconnected()
        step.effects.removeAll { if case .write = $0 { true } else { false } }
    }

    // MARK: Time

    /// The time of the current event.
    var wall: WallTime { wallAtZero + instant.since(.zero) }

    mutating func advance(to now: Time) {
        instant = now.instant
        if now.wallTime > wall { wallAtZero = wallAtZero + now.wallTime.since(wall) }
    }
}
