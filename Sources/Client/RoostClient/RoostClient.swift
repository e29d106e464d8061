// The interface has URL and Date, so one import is enough for an app.
@_exported import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

/// One device of a person: its history, its keys and its connection. All messages are encrypted end to end.
///
/// ```swift
/// let client = try await RoostClient.open(directory: url, node: "https://chat.example.org")
/// try await client.logIn(name: "alice", password: password)
/// try await client.send("dinner at eight?", to: "bob")
/// for await event in client.events { print(event) }
/// ```
///
/// The client works until ``close()``. Methods that are not marked `async` need no network.
public actor RoostClient {
    /// The directory of the database.
    public let directory: URL
    /// The relation between this device and an account.
    public internal(set) var state = State.loggedOut {
        didSet { if state != oldValue { emit(.state(state)) } }
    }
    /// The state of the connection.
    public internal(set) var connection = Connection.stopped(reason: "not logged in") {
        didSet { if connection != oldValue { emit(.connection(connection)) } }
    }

    /// The latest message when the client was opened; `nil` without any. ``events`` tells of all later ones.
    package private(set) var lastMessageAtStart: Message.ID?

    /// `nil` once the client is closed.
    var store: Store?
    /// `nil` without an account, and after a failed transaction: the next step restores it.
    var machine: DeviceMachine?
    var login = Login()
    var network: Network
    var deviceChanges = DeviceChanges()
    var timer = StepTimer()
    var eventLog = EventLog()
    var files = FileState()
    var backupSchedule = BackupSchedule()
    var readerCheck = ReaderCheck()
    let moderating: Lane = Lane(movesFiles: false)
    /// The safety numbers that the app has got, by user.
    var shownNumbers: [UserName: SafetyNumber] = [:]
    var questions: TrustQuestions = TrustQuestions()
    var lastDelay: (reason: String, at: Instant)?
    /// The tasks that wait for the next step or event.
    var waiters: [CheckedContinuation<Void, Never>] = []
    private let executor = BlockingExecutor()

    /// The client has a thread of its own, because it waits for the disk.
    public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private init(directory: URL, nodes: [NodeAddress]) {
        self.directory = directory
        network = Network(given: nodes)
    }

    /// Opens the device in `directory`, or makes a new one. It needs no network.
    ///
    /// A device that is logged in connects by itself and sends what is waiting.
    public static func open(directory: URL, node: String) async throws(Failure) -> RoostClient {
        try await open(directory: directory, nodes: [node])
    }

    /// Opens a device with several nodes of one cluster to start from. It learns the others when it connects.
    public static func open(directory: URL, nodes: [String]) async throws(Failure) -> RoostClient {
        guard directory.isFileURL else { throw .invalid(reason: "\(directory) is not a directory on this device") }
        let client = RoostClient(directory: directory, nodes: try addresses(nodes))
        do {
            try await client.start()
        } catch {
            await client.close()
            throw Failure(error)
        }
        return client
    }

    private func start() throws {
        let store = try Store(directory: directory)
        self.store = store
        try read { history in
            login = try Login(history)
            try network.restore(from: history)
            lastMessageAtStart = try history.messages(in: nil, before: nil, limit: 1).first?.id
        }
        try step { step in
            if store.wasLost { try step.history.tell(.databaseLost) }
            try LineIDs.renew(in: step.history)
            try step.history.removeExpired()
            try step.history.tidyReports()
            try DeletedReaders(step.history).doubtUnchecked()
        }
        removeUnusedCopies()
        try FileKeeper.sweep(self)
        if login.credentials != nil { connect() }
    }

    /// Ends the connection and ``events``, and releases the directory. Unsent messages wait for the next start.
    public func close() async {
        guard let store else { return }
        let ending = network.link == nil ? nil : network.task
        disconnect(reason: "closed")
        timer.cancel()
        readerCheck.cancel()
        machine = nil
        self.store = nil
        do {
            try store.close()
        } catch {
            report(Failure(error))
        }
        wakeWaiters()
        // The program may exit next, and the last acknowledgements and read marks must leave first.
        await ending?.value
    }

    /// The name of the account; `nil` if this device is not logged in.
    public var user: String? { login.credentials?.user }

    /// The id of this device; `nil` if it is not logged in.
    public var deviceID: Device.ID? { login.credentials?.device.rawValue }

    // MARK: Names

    static func addresses(_ nodes: [String]) throws(Failure) -> [NodeAddress] {
        guard !nodes.isEmpty else { throw .invalid(reason: "name at least one node") }
        return try Failure.converting { try nodes.map { try NodeAddress($0) } }
    }

    static func userName(_ text: String) throws(Failure) -> UserName {
        guard let name = UserName(text) else {
            throw .invalid(reason: "“\(text)” is not a user name: use 1 to 64 of a-z 0-9 . _ -")
        }
        return name
    }

    static func groupAddress(_ text: String) throws(Failure) -> Address {
        guard let group = Address(text), group.isGroup else {
            throw .invalid(reason: "“\(text)” is not the id of a group")
        }
        return group
    }

    static func address(_ text: String) throws(Failure) -> Address {
        text.hasPrefix("~") ? try groupAddress(text) : Address(try userName(text))
    }
}
