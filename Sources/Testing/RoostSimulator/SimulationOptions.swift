import RoostCore
import RoostMessages

/// The shape of one run, derived from its seed: the size of the cluster, and the number of each fault. Every option is
/// a number, so that a run can be written as one line and parsed again, see ``description`` and ``init(_:)``.
///
/// Swarm testing (Groce and others, ISSTA 2012): most runs leave out most faults, because their absence finds other
/// errors than their presence.
public struct SimulationOptions: Equatable, Sendable, CustomStringConvertible {
    /// Nodes of all regions together.
    public var nodes = 3
    /// Linked clusters. The nodes and the spares belong to them in turn.
    public var regions: Int = 1
    /// The shortest time from one region to another.
    public var regionDelayMilliseconds: Int = 40
    /// Times that regions lose each other.
    public var regionCuts: Int = 0
    /// Times that an operator moves a user to another region.
    public var homeMoves: Int = 0
    /// How often a group is moved to another region, as in a closing.
    public var groupMoves: Int = 0
    /// Whether the clusters are linked after the people have registered.
    public var lateLink: Int = 0
    /// Whether all regions are cut off after the faults, and must go on for their own people.
    public var isolation: Int = 0
    /// How many messages each group gets during that cut, between crashes and changes of its members.
    public var backlog: Int = 0
    /// Nodes that wait to be added.
    public var spares = 0
    /// Slots of the ring, a power of two. With few slots, each move affects pending messages.
    public var slots = 1024
    /// Changes of the ring that operators request in the safety phase.
    public var ringChanges = 0
    /// Times that an operator removes a member, down to a single node.
    public var shrinks: Int = 0
    /// Changes of a ring setting, which move no data, at several nodes at once.
    public var settingChanges = 0
    /// People. Each has a device, sends to some others and reads what arrives.
    public var people = 4
    /// People who link a second device in the safety phase.
    public var devices = 0
    /// Messages each person sends.
    public var messages = 12
    /// The longest lifetime of messages that have one, in seconds.
    public var lifetimeSeconds = 0
    /// The limit of messages that wait for one person, with a quarter of it for one author; 0 for the limit of
    /// production.
    public var mailboxMessages = 0
    /// The limit of messages that wait for devices that are behind, before the oldest are dropped for them; 0 for the
    /// limit of production.
    public var laggingMessages = 0
    /// How long a stream waits behind a gap, which hostile clients then leave on purpose; 0 for the time of production,
    /// which is longer than a run.
    public var gapSeconds = 0
    /// Whether the run ends with guests who lose messages for each reason, in place of the death of a node.
    public var lossStory = 0
    /// Operations on accounts that nobody chats with, several at once.
    public var accountOperations = 0
    /// Groups of the people.
    public var groups = 0
    /// Messages each person sends to groups.
    public var groupMessages = 0
    /// Times at which member lists change, with one or two changes each.
    public var memberChanges = 0
    /// Times that people add or remove contacts.
    public var contactChanges = 0
    /// Temporary blocks of one person by another.
    public var blocks = 0
    /// Temporary restrictions of who may write first.
    public var restrictions = 0
    /// Conversations that somebody erases.
    public var erasures = 0
    /// Times that accounts take an e-mail address or telephone number, several at once.
    public var handleTakings = 0
    /// Times that clients append to device chains or read them, several at once.
    public var chainChanges = 0
    /// Clients that break the rules of the protocol.
    public var hostileClients = 0
    /// Seconds in which faults happen.
    public var safetySeconds = 40
    /// Seconds after the faults in which all work must get done. Owners compare their copies every ten minutes, and if
    /// the log refuses a record then, the next comparison repeats it.
    public var livenessSeconds = 1500
    /// Crashes (`kill -9`, with the loss of the disk's cache) in the safety phase.
    public var crashes = 0
    /// The longest time that a node is down after a crash, in addition to a fifth of a second.
    public var downMilliseconds = 8000
    /// Whether a crash may take all nodes at once.
    public var crashesAll = 0
    /// Processes that are paused for a while.
    public var pauses = 0
    /// Times that an operator drains a node, and then restarts it or lets clients in again.
    public var drains: Int = 0
    /// Partitions between two nodes, in one direction or both.
    public var partitions = 0
    /// The percentage of partitions that come and go several times.
    public var flappingPercent = 0
    /// Links whose bytes are held back for a while.
    public var clogs = 0
    /// Times that a client's connection breaks.
    public var disconnects = 0
    /// The longest time that a client then stays away.
    public var awayMilliseconds = 3000
    /// The percentage of lost datagrams.
    public var datagramLossPercent = 0
    /// The percentage of datagrams that arrive twice.
    public var datagramTwicePercent = 0
    /// The longest additional delay of a datagram, which reorders them.
    public var datagramDelayMilliseconds = 0
    /// The longest latency of a message between two nodes.
    public var latencyMilliseconds = 5
    /// The longest duration of a sync.
    public var syncMilliseconds = 3
    /// Times a disk is forty times slower for a while.
    public var slowDisks = 0
    /// Times a disk is full for a while.
    public var fullDisks = 0
    /// The percentage of appends that the log's queue refuses.
    public var refusedAppendsPercent = 0
    /// The percentage of bodies that cannot be read.
    public var unreadablePercent = 0
    /// Records in a segment of the log. Small segments are emptied often.
    public var segmentRecords = 64
    /// The largest offset of a node's clock.
    public var skewSeconds = 0
    /// Times a node's clocks jump ahead.
    public var clockJumps = 0
    /// Whether clients ack slowly and use small windows.
    public var smallWindows = 0
    /// Disks that are lost completely; the machine returns as another node. Never more at a time than the promises
    /// allow.
    public var wipes = 0
    /// Times that two disks are lost at once. The promises do not cover this: operators accept the loss.
    public var lostMajorities = 0
    /// Times that synced bytes of a log are damaged while other nodes have whole copies.
    public var bitRots = 0
    /// Times that they are damaged whatever other nodes have. Such a run can only have chats between two devices.
    public var ruins: Int = 0
    /// Times that the cluster rewinds although nothing is lost, as after damage on two owners at once.
    public var rewinds: Int = 0
    /// The longest time until the slow pass in the background meets damage.
    public var passSeconds: Int = 10
    /// Data directories that are replaced by an earlier state and started.
    public var restores = 0
    /// Copies of data directories that are started on another machine, next to the original or while it is down.
    public var clones = 0
    /// How many accounts a node keeps in memory besides those with a session.
    public var cacheAccounts: Int = CachePolicy().accountsMax
    /// How long the others stay there after their last use.
    public var idleMilliseconds: Int = 2000
    /// How many bytes of messages go into a bundle. It refers to the others.
    public var insideBytes: Int = CachePolicy().insideBytesMax
    /// Times that a person stays away for a part of the safety phase.
    public var absences: Int = 0
    /// Whether the cluster begins at the version before bundles, which an operator raises in the safety phase.
    public var upgrade: Int = 0
    /// Whether datagrams travel without their encoding and cipher, which saves time.
    public var plainGossip: Int = 0

    /// A run without faults.
    public init() {}

    /// The shape that a seed gives.
    public init(seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0x5EED)
        func sometimes(_ most: Int) -> Int { random.below(3) == 0 ? 1 + random.below(most) : 0 }
        func often(_ most: Int) -> Int { random.below(3) == 0 ? 0 : 1 + random.below(most) }
        nodes = [1, 2, 3, 3, 3, 4, 5][random.below(7)]
        people = 2 + random.below(4)
        messages = 4 + random.below(24)
        accountOperations = often(24)
        crashes = often(6)
        crashesAll = sometimes(1)
        pauses = sometimes(4)
        partitions = nodes > 1 ? often(6) : 0
        flappingPercent = sometimes(100)
        clogs = nodes > 1 ? sometimes(10) : 0
        disconnects = often(10)
        datagramLossPercent = often(20)
        datagramTwicePercent = sometimes(30)
        datagramDelayMilliseconds = sometimes(2000)
        latencyMilliseconds = [1, 5, 50, 400][random.below(4)]
        syncMilliseconds = [1, 3, 30, 300][random.below(4)]
        slowDisks = sometimes(4)
        fullDisks = sometimes(3)
        refusedAppendsPercent = sometimes(20)
        unreadablePercent = sometimes(30)
        segmentRecords = [8, 24, 64, 4096][random.below(4)]
        skewSeconds = [0, 0, 5, 3600][random.below(4)]
        clockJumps = sometimes(4)
        smallWindows = sometimes(1)
        if random.below(2) == 0 {
            spares = 1 + random.below(3)
            ringChanges = 1 + random.below(5)
        }
        slots = random.below(24) == 0 ? 1024 : [8, 8, 16, 16, 32, 64][random.below(6)]
        drawFeatures(seed: seed)
        drawCache(seed: seed)
        guard nodes >= 3 else { return }
        if random.below(5) == 0 { wipes = 1 + random.below(2) }
        if random.below(4) == 0 { bitRots = 1 + random.below(4) }
        if random.below(6) == 0 { settingChanges = 1 + random.below(10) }
        if nodes >= 5, random.below(4) == 0 {
            lostMajorities = 1
            keepOnlyChats()
        }
        // Drawn last, so that the earlier random values of a seed stay the same.
        if random.below(4) == 0 { restores = 1 + random.below(3) }
        if random.below(4) == 0 { clones = 1 + random.below(3) }
    }

    /// Each feature has its own generator, so that a new one leaves the other random values of a seed as they are.
    private mutating func drawFeatures(seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0x6209)
        func sometimes(_ most: Int, from least: Int = 1) -> Int {
            random.below(3) == 0 ? least + random.below(most) : 0
        }
        if random.below(2) == 0 {
            (groups, groupMessages, memberChanges) = (1 + random.below(2), 2 + random.below(16), random.below(12))
        }
        random = SeededRandom(seed: seed ^ 0xDE7)
        if random.below(2) == 0 { devices = 1 + random.below(people) }
        random = SeededRandom(seed: seed ^ 0x11FE)
        lifetimeSeconds = sometimes(30, from: 2)
        random = SeededRandom(seed: seed ^ 0x4E1A)
        (contactChanges, blocks, erasures, handleTakings) = (sometimes(12), sometimes(4), sometimes(4), sometimes(24))
        random = SeededRandom(seed: seed ^ 0x8057)
        hostileClients = sometimes(3)
        random = SeededRandom(seed: seed ^ 0xB0C5)
        (mailboxMessages, laggingMessages) = (sometimes(40, from: 12), sometimes(16, from: 2))
        random = SeededRandom(seed: seed ^ 0xC0275)
        restrictions = sometimes(4)
        random = SeededRandom(seed: seed ^ 0xC4A15)
        chainChanges = sometimes(32)
    }

    /// Removes contacts, blocks, handles, device chains and erasures from the run.
    mutating func dropRelations() {
        contactChanges = 0
        blocks = 0
        restrictions = 0
        erasures = 0
        handleTakings = 0
        chainChanges = 0
    }
}

/// The text form of the options.
extension SimulationOptions {
    private static let fields: [(name: String, path: any WritableKeyPath<SimulationOptions, Int> & Sendable)] = [
        ("nodes", \.nodes), ("slots", \.slots), ("spares", \.spares), ("ring-changes", \.ringChanges),
        ("people", \.people), ("devices", \.devices),
        ("messages", \.messages), ("lifetime-seconds", \.lifetimeSeconds),
        ("mailbox-messages", \.mailboxMessages), ("lagging-messages", \.laggingMessages),
        ("groups", \.groups), ("group-messages", \.groupMessages), ("member-changes", \.memberChanges),
        ("contact-changes", \.contactChanges), ("blocks", \.blocks), ("restrictions", \.restrictions),
        ("erasures", \.erasures), ("handle-takings", \.handleTakings),
        ("chain-changes", \.chainChanges), ("hostile-clients", \.hostileClients),
        ("account-operations", \.accountOperations), ("safety-seconds", \.safetySeconds),
        ("liveness-seconds", \.livenessSeconds), ("crashes", \.crashes), ("down-ms", \.downMilliseconds),
        ("away-ms", \.awayMilliseconds),
        ("crashes-all", \.crashesAll),
        ("pauses", \.pauses), ("partitions", \.partitions), ("flapping-percent", \.flappingPercent),
        ("clogs", \.clogs), ("disconnects", \.disconnects), ("datagram-loss-percent", \.datagramLossPercent),
        ("datagram-twice-percent", \.datagramTwicePercent), ("datagram-delay-ms", \.datagramDelayMilliseconds),
        ("latency-ms", \.latencyMilliseconds), ("sync-ms", \.syncMilliseconds), ("slow-disks", \.slowDisks),
        ("full-disks", \.fullDisks), ("refused-appends-percent", \.refusedAppendsPercent),
        ("unreadable-percent", \.unreadablePercent), ("segment-records", \.segmentRecords),
        ("skew-seconds", \.skewSeconds), ("clock-jumps", \.clockJumps), ("small-windows", \.smallWindows),
        ("setting-changes", \.settingChanges), ("wipes", \.wipes),
        ("lost-majorities", \.lostMajorities), ("bit-rots", \.bitRots), ("ruins", \.ruins),
        ("rewinds", \.rewinds),
        ("pass-seconds", \.passSeconds), ("shrinks", \.shrinks), ("restores", \.restores),
        ("clones", \.clones), ("gap-seconds", \.gapSeconds), ("loss-story", \.lossStory),
        ("cache", \.cacheAccounts), ("idle-ms", \.idleMilliseconds), ("inside-bytes", \.insideBytes),
        ("absences", \.absences), ("upgrade", \.upgrade), ("plain-gossip", \.plainGossip),
        ("regions", \.regions), ("region-delay-ms", \.regionDelayMilliseconds), ("region-cuts", \.regionCuts),
        ("home-moves", \.homeMoves), ("late-link", \.lateLink), ("isolation", \.isolation), ("backlog", \.backlog),
        ("group-moves", \.groupMoves), ("drains", \.drains),
    ]

    /// One line with all options that differ from a run without faults, as `name=number`.
    public var description: String {
        let plain = SimulationOptions()
        return SimulationOptions.fields
            .filter { self[keyPath: $0.path] != plain[keyPath: $0.path] }
            .map { "\($0.name)=\(self[keyPath: $0.path])" }
            .joined(separator: " ")
    }

    /// Parses the output of ``description``; `nil` for an unknown name or an invalid number.
    public init?(_ text: some StringProtocol) {
        for word in text.split(separator: " ") {
            let parts = word.split(separator: "=", maxSplits: 1)
            guard parts.count == 2, let number = Int(parts[1]), number >= 0,
                let field = SimulationOptions.fields.first(where: { $0.name == parts[0] })
            else { return nil }
            self[keyPath: field.path] = number
        }
        guard areRegionsValid else { return nil }
    }
}
