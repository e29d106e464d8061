import Logging
import Metrics
import RoostAdmin
import RoostControl
import RoostCore
import RoostLog
import RoostMembership
import RoostNode
import RoostRing
import RoostServerCore
import RoostSettings
import RoostStorage
import RoostTransport

/// A node's data directory in use: the replayed log, and the files beside it.
struct NodeData {
    let directory: DataDirectory
    let key: DataKey?
    let machines: ReplayedShards
    let router: LogCompletionRouter
    let losses: LossLedger
    let repairs: LogRepairs
    let log: LogService
    let identityGuard: SharedIdentityGuard
    private let clock: ClockFile

    /// Replays the log into the machines that `makeMachine` gives.
    init(
        _ settings: NodeSettings, in directory: DataDirectory, key: DataKey?, of identity: NodeIdentity,
        health: NodeHealth, logger: Logger, makeMachine: (_ shard: Int) -> ShardMachine
    ) throws {
        let (local, record): (MemberDescription, EpochRecord?) = (identity.local, identity.record)
        clock = ClockFile(
            directory: directory, wait: .seconds(UInt64(settings.clockJumpWaitSeconds)), logger: logger)
        machines = ReplayedShards(count: settings.loops, makeMachine: makeMachine)
        let router = LogCompletionRouter()
        losses = try LossLedger(directory: directory, node: local.name, logger: logger)
        let repairs = LogRepairs(slotCount: record?.slotCount ?? .most, losses: losses, logger: logger)
        var options = LogOptions(shardCount: settings.loops, freeBytesMin: settings.freeBytesMin)
        options.syncInterval = settings.syncInterval
        options.wallTime = { WallClock.now }
        options.keyring = key?.keyring
        options.onCorruption = { router.damaged(repairs.damaged($0), delivered: repairs.delivered) }
        options.onSync = Timer(label: "roost_log_sync_seconds").record(span:)
        options.onProgress = { health.replayed(records: $0) }
        log = try machines.openLog(in: directory, options: options, router: router, logger: logger)
        if RingFile.isLost(record, beside: log) { logger.error("\(RingFile.lossText)") }
        let address = Array(local.address.utf8)
        if try directory.read(AddressFile.name) != address { try directory.write(AddressFile.name, address) }
        identityGuard = SharedIdentityGuard(
            node: local.id, boot: local.boot, process: identity.process, memory: Self.memory(in: directory, logger),
            log: log,
            offer: settings.offer)
        repairs.connect(log)
        let damage: [SlotDamage] = repairs.damaged(log.report.corruptions)
        machines.note(damage)
        repairs.delivered(damage)
        clock.begin()
        (self.directory, self.key, self.router, self.repairs) = (directory, key, router, repairs)
    }

    /// Returns whether the record of losses is on disk. All else is.
    func close() async -> Bool {
        log.close()
        let isSaved: Bool = await losses.save()
        clock.close()
        directory.close()
        return isSaved
    }

    /// Reads what this node remembers about other nodes' restarts. It can serve without that: the others remember it
    /// too.
    private static func memory(in directory: DataDirectory, _ logger: Logger) -> KnownIncarnations {
        do {
            let bytes =
                try directory.read(KnownIncarnationsFile.name) ?? directory.read(KnownIncarnationsFile.formerName)
            return try bytes.map { try KnownIncarnations(decoding: $0) } ?? KnownIncarnations()
        } catch {
            logger.warning(
                "cannot read the history of other nodes' restarts: continuing without it",
                metadata: ["error": "\(error)"])
            return KnownIncarnations()
        }
    }
}
