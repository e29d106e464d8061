import RoostCore

/// The shape of the run in which a mutant shows. Some rules matter only in shapes that are rare among random ones.
extension Mutant {
    /// The shape of this mutant's run, derived from its seed.
    public func options(seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        options.dropCache()
        switch self {
        case .bundleWithoutMessages, .bundleNotMoved, .referenceNotKept, .bundleHidesLater, .bundleNotCopied,
            .bundleBeforeUpgrade:
            options = idleOptions(seed: seed)
        case .strangerServed, .nameNotClaimed, .memberAbroadLeftOut, .moveWithoutMessages, .moveWithoutMarks,
            .moveFromOneOwner, .moveToOneOwner, .fenceLifted, .oldHomeKeeps, .sessionStaysBehind, .cutNotNoticed,
            .foreignRingStays:
            options = regionOptions()
        case .answerBeforeSync, .refusalIsDurable, .minorityCounts, .votesForgotten, .promiseBroken,
            .readFromOne, .watermarkAbove, .noHoldForPredecessor, .retryNotMarked,
            .gapNotRepaired, .unreadableIsEmpty, .cleanWithoutMoving, .wrongSession, .receiptAbove,
            .ringBeforeSync, .noFence, .commitBeforeMerge, .neverCompared, .freedNotReported,
            .endedSessionStays:
            break
        case .drainWithoutBye, .drainEndsEarly:
            options.drains = 8
            options.shorten()
        case .readBeforeSync:
            // The error shows only between an acceptance and its sync, and only if a crash undoes the acceptance. A
            // single node is the majority that reports it.
            options = SimulationOptions()
            options.nodes = 1
            options.slots = 16
            options.accountOperations = 40
            options.syncMilliseconds = 300
            options.crashes = 30
            options.downMilliseconds = 300
            options.people = 2
            options.messages = 2
        case .hiddenShown, .deadGatewayStays:
            options.nodes = max(3, options.nodes)
            options.people = max(4, options.people)
            options.lostMajorities = 0
        case .typingStaysFresh:
            options.nodes = max(3, options.nodes)
            options.latencyMilliseconds = 400
            options.clockJumps = 0
            options.clogs = 12
            options.pauses = 6
        case .receiptsNotReportedAgain, .knownNotTaken, .readsShownToAll:
            options.people = max(3, options.people)
            options.lostMajorities = 0
            options.disconnects = 20
        case .expiredEarly:
            options.lifetimeSeconds = 30
            options.skewSeconds = 0
            options.clockJumps = 0
        case .expiryNotReported:
            options.expireMessages()
        case .orderedIsRefused:
            // Removals overtake the answers to messages.
            options = SimulationOptions()
            options.slots = 8
            options.talkInGroups()
            options.groups = 1
            options.groupMessages = 40
            options.messages = 2
            options.latencyMilliseconds = 400
            options.disconnects = 60
        case .identityNotTold, .deletionNotTold, .authorNotTold, .authorForgotten, .oneShareForGroups,
            .withheldLossForgotten:
            options = SimulationOptions()
            options.nodes = 3 + Int(seed % 3)
            options.slots = 8
            options.people = 2
            options.messages = 2
            options.safetySeconds = 5
            options.lossStory = 1
        case .gapStaysOpen:
            options = SimulationOptions()
            options.slots = 8
            options.people = 2
            options.messages = 4
            options.safetySeconds = 10
            options.livenessSeconds = 200
            options.hostileClients = 1
            options.gapSeconds = 60
        case .numberedAgain, .streamFromOne:
            options.talkInGroups()
        case .changeOvertakes:
            options.talkInGroups()
            options.memberChanges = 40
        case .gapBelieved:
            // Owners miss that a number is finished, and then come back.
            options.talkInGroups()
            options.nodes = 3
            options.keepMembers()
            options.memberChanges = 60
            options.crashes = 16
            options.downMilliseconds = 2000
            options.partitions = 12
            options.people = 4
            options.messages = 2
        case .subscribedOnce:
            // Owners that repair their slots do not answer. They find damage at once, and bad links delay its repair.
            options = SimulationOptions()
            (options.slots, options.safetySeconds) = (8, 15)
            (options.people, options.messages, options.plainGossip) = (5, 8, 1)
            (options.bitRots, options.segmentRecords, options.passSeconds) = (40, 8, 0)
            (options.partitions, options.latencyMilliseconds, options.downMilliseconds) = (12, 400, 3000)
        case .numbersNotReported, .acknowledgedAtOne:
            // Ten minutes later anti-entropy would have repaired it.
            options.nodes = max(3, options.nodes)
            options.slots = 64
            options.livenessSeconds = 60
        case .subscriptionLost:
            // A session that closes and starts again would hide the error, so only links break.
            options.nodes = max(2, options.nodes)
            options.keepMembers()
            options.crashes = 0
            options.crashesAll = 0
            options.pauses = 0
            options.disconnects = 0
            options.bitRots = 0
            options.settingChanges = 0
            options.partitions = 12
            options.latencyMilliseconds = 5
            options.livenessSeconds = 40
        case .snapshotFromOneOwner, .anyTwoOfBoth, .oldCopyDroppedAtOnce:
            options.moveMuch()
            // Some owners lack data, and no broken link makes them compare.
            options.refusedAppendsPercent = 20
        case .mergeReportedBeforeSync:
            options.moveMuch()
            options.slowDisks = 12
            options.syncMilliseconds = 300
            options.crashes = 6
        case .quarantineIgnored:
            // Messages wait long, and many are on only two disks.
            options = SimulationOptions()
            (options.slots, options.safetySeconds, options.downMilliseconds) = (8, 15, 500)
            (options.awayMilliseconds, options.refusedAppendsPercent) = (20_000, 20)
            options.bitRots = 6
            options.segmentRecords = 8
            options.disconnects = 20
            options.messages = 24
        case .damageMisplaced, .checkWithoutReading:
            // Messages wait, so no read meets their damage. Without a check, the last whole copy leaves with its node.
            options = SimulationOptions()
            (options.slots, options.safetySeconds, options.livenessSeconds) = (8, 10, 200)
            (options.absences, options.bitRots, options.segmentRecords) = (8, 6, 8)
            if self == .checkWithoutReading { (options.nodes, options.shrinks, options.passSeconds) = (2, 1, 30) }
        case .lossNotReported:
            options = SimulationOptions()
            options.loseMajority()
        case .olderStateServes:
            options.copyDirectories(restores: 4, clones: 0)
        case .cloneServes:
            options.copyDirectories(restores: 0, clones: 4)
        case .incarnationsForgotten:
            options.copyDirectories(restores: 6, clones: 0)
            options.crashes = 12
            options.crashesAll = 1
            options.downMilliseconds = 1000
        case .oneShareForAll:
            options.mailboxMessages = 32
            options.people = 2
            options.messages = 40
            options.disconnects = 12
            options.awayMilliseconds = 30_000
            options.lostMajorities = 0
        case .missedForgotten:
            options.linkDevices()
            options.laggingMessages = 3
            options.disconnects = 20
            options.awayMilliseconds = 20_000
            options.crashes = 8
            options.crashesAll = 1
            options.downMilliseconds = 500
        case .blockNotKept:
            options.blocks = 6
            options.lostMajorities = 0
        case .requestNotHeld:
            options.restrictions = 6
            options.people = max(4, options.people)
            options.lostMajorities = 0
        case .erasedAtOne:
            options.nodes = max(3, options.nodes)
            options.erasures = 8
            options.lostMajorities = 0
            options.disconnects = 20
        case .handleStolen:
            options.handleTakings = 40
            options.lostMajorities = 0
        case .pageNotStored:
            options.chainChanges = 60
            options.lostMajorities = 0
        case .dropUnconfirmed:
            options.linkDevices()
            options.partitions = 30
        case .passOverHeld:
            options.linkDevices()
            options.disconnects = 20
            options.awayMilliseconds = 15_000
        case .floorForgotten:
            options.linkDevices()
            options.segmentRecords = 8
            options.crashes = 8
            options.crashesAll = 1
            options.downMilliseconds = 500
        case .epochVoteForgotten:
            options.nodes = 3
            options.keepMembers()
            options.settingChanges = 150
            options.crashes = 60
            options.downMilliseconds = 400
            options.partitions = 15
            options.latencyMilliseconds = 100
            options.syncMilliseconds = 100
            options.slowDisks = 10
            options.people = 2
            options.messages = 2
            options.accountOperations = 0
        }
        return options
    }

    /// Accounts are idle most of the time, on a single node whose errors no other one repairs.
    private func idleOptions(seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions()
        (options.nodes, options.slots, options.segmentRecords) = (1, 8, 8)
        (options.safetySeconds, options.livenessSeconds) = (12, 100)
        options.useCache(of: 0, seed: seed)
        switch self {
        case .referenceNotKept: options.insideBytes = 0
        case .bundleHidesLater: (options.crashes, options.downMilliseconds, options.segmentRecords) = (8, 300, 4096)
        case .bundleNotCopied: (options.spares, options.ringChanges) = (2, 4)
        case .bundleBeforeUpgrade: options.upgrade = 1
        default: break
        }
        return options
    }
}

extension SimulationOptions {
    /// The members stay the same.
    fileprivate mutating func keepMembers() {
        spares = 0
        ringChanges = 0
        wipes = 0
    }

    /// Two of three disks are lost, and the third lacks much of their data.
    fileprivate mutating func loseMajority() {
        nodes = 5
        slots = 8
        people = 5
        messages = 24
        crashes = 12
        downMilliseconds = 15_000
        disconnects = 20
        awayMilliseconds = 20_000
        smallWindows = 1
        refusedAppendsPercent = 15
        lostMajorities = 1
    }

    /// Old copies of directories return, and few other faults stop nodes.
    fileprivate mutating func copyDirectories(restores: Int, clones: Int) {
        nodes = max(3, nodes)
        keepMembers()
        bitRots = 0
        lostMajorities = 0
        pauses = 0
        self.restores = restores
        self.clones = clones
    }

    /// Everybody links a second device while messages flow, and little else happens.
    fileprivate mutating func linkDevices() {
        nodes = 3
        keepMembers()
        slots = 8
        people = 4
        devices = 4
        messages = 24
        groups = 0
        crashes = 0
        crashesAll = 0
        pauses = 0
        bitRots = 0
        restores = 0
        clones = 0
        lostMajorities = 0
        latencyMilliseconds = 5
        syncMilliseconds = 3
    }

    /// Messages expire while their readers are away, and no owner dies before it can report that.
    fileprivate mutating func expireMessages() {
        keepMembers()
        lifetimeSeconds = 5
        people = max(3, people)
        disconnects = 20
        awayMilliseconds = 20_000
        crashes = 0
        crashesAll = 0
        bitRots = 0
        lostMajorities = 0
        restores = 0
        clones = 0
    }

    /// Groups with members who join and leave.
    fileprivate mutating func talkInGroups() {
        groups = 2
        groupMessages = 20
        memberChanges = 12
        lostMajorities = 0
    }

    /// Few nodes, many changes of the ring, and messages for readers who connect and disconnect.
    fileprivate mutating func moveMuch() {
        nodes = 3
        spares = 2
        ringChanges = 6
        people = 5
        messages = 24
        safetySeconds = 90
        disconnects = 40
        awayMilliseconds = 30_000
        smallWindows = 1
        wipes = 0
        bitRots = 0
    }
}

extension Mutant {
    /// Two regions, with only the load and the faults that this mutant needs.
    func regionOptions() -> SimulationOptions {
        var options = SimulationOptions()
        (options.regions, options.nodes, options.slots, options.plainGossip) = (2, 2, 8, 1)
        (options.safetySeconds, options.livenessSeconds, options.homeMoves) = (10, 60, 3)
        switch self {
        case .moveWithoutMessages, .moveWithoutMarks: options.absences = 8
        case .moveFromOneOwner, .moveToOneOwner:
            (options.nodes, options.absences, options.refusedAppendsPercent) = (6, 12, 20)
            (options.homeMoves, options.livenessSeconds) = (8, SimulationOptions().livenessSeconds)
        case .memberAbroadLeftOut: (options.groups, options.groupMessages) = (1, 4)
        case .cutNotNoticed: (options.groups, options.groupMessages, options.isolation) = (2, 2, 1)
        case .foreignRingStays: (options.spares, options.ringChanges, options.homeMoves) = (2, 4, 0)
        default: break
        }
        return options
    }
}
