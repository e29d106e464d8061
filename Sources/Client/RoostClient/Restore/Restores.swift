import GRDB
import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames

/// The restores and rewinds that this device knows of, and whether the person must hear of one.
package struct Restores {
    private struct Known: Codable {
        let start: Int64
        let end: Int64
        let generation: Int
        /// The time whose messages this device has sent again or marked; `nil` for none.
        var doubted: ClosedRange<Int64>?
        /// When this device heard of it.
        var notedAt: Int64?

        var isRewind: Bool { start < end && (end - start).isMultiple(of: Restores.day) }
        /// Its `end` is no time.
        var isOfGoneRegion: Bool { start == 0 }

        init(_ time: LostTime) {
            end = Int64(remote: time.restoredAt)
            start = min(Int64(remote: time.backupAt), end)
            generation = time.generation
        }
    }

    private static let ownName: String = "lostTime"
    private static let knownName: String = "lostTimes"
    private static let changeName: String = "accountChangedAt"
    private static let knownMax: Int = 256
    private static let day: Int64 = 24 * 3600 * 1000

    private let history: History

    package init(_ history: History) { self.history = history }

    /// The lost time of this account's home. Its nodes know nothing of it.
    var lostTime: ClosedRange<Int64>? {
        get throws { try history.value(ClosedRange<Int64>.self, named: Restores.ownName) }
    }

    private var known: [Known] { get throws { try history.value([Known].self, named: Restores.knownName) ?? [] } }

    /// The times whose messages this device has sent again or marked.
    var doubted: [ClosedRange<Int64>] { get throws { try known.compactMap(\.doubted) } }

    func hasOne(after time: Int64) throws -> Bool { try known.contains { $0.end > time } }

    /// The same without the regions that are gone. Nobody knows when those were restored.
    func hasDated(after time: Int64) throws -> Bool { try known.contains { !$0.isOfGoneRegion && $0.end > time } }

    /// Whether a request changes the account, its devices or its groups at the person's wish.
    static func isChange(_ method: HTTPMethod, _ path: String) -> Bool {
        method != .GET && !path.hasSuffix("/push") && !["/v1/me/prekey", "/v1/me/backup"].contains(path)
            && !path.hasPrefix("/v1/media")
    }

    func noteChange(_ method: HTTPMethod, _ path: String, _ machine: inout DeviceMachine?) throws {
        try history.setValue(try history.nodeTime, named: Restores.changeName)
        guard path.hasPrefix("/v1/blocks/"), let user = path.split(separator: "/").last else { return }
        try PastBlocks(history).note(String(user), isBlocked: method == .PUT)
        machine?.blockedTimes = try PastBlocks(history).times()
    }

    /// Call it before the machine gets the frames.
    func receive(_ frames: [ServerFrame], _ machine: inout DeviceMachine?) throws {
        for case .welcome(let welcome) in frames { try receive(welcome, &machine) }
        try EarlierMessages(history).limitStart(by: frames)
    }

    private func receive(_ welcome: ServerFrame.Welcome, _ machine: inout DeviceMachine?) throws {
        // Senders may not know of a device that waits for its link, and then repeat nothing for it.
        let hasWaited: Bool = try machine?.encryption.isListed == false && EarlierMessages(history).start() != nil
        if machine?.encryption.isListed == false { try EarlierMessages(history).noteStart() }
        let own: Known = Known(LostTime(backupAt: welcome.backupAt, restoredAt: welcome.restoredAt, generation: 1))
        // Nodes of release 0.7 name only the own home.
        let named: [Known] = welcome.lostTimes.isEmpty ? [own] : welcome.lostTimes.map(Known.init)
        machine?.blockedTimes = try PastBlocks(history).times()
        // After a move, the devices may have followed the new home's restore long ago.
        let isNews: Bool = try !known.contains { $0.end == own.end }
        var hasLost: Bool = try sendAgain(after: named, &machine)
        if own.end > 0, try lostTime?.upperBound != own.end {
            try history.setValue(own.start...own.end, named: Restores.ownName)
            // The members' next positions cover these numbers, whether or not they got the messages.
            try history.run(
                "UPDATE message SET originNumber = NULL WHERE origin = ? AND status IN (?, ?) AND time BETWEEN ? AND ?",
                [History.groupOrigin, Resends.sent, Resends.failed, own.start, own.end])
            machine?.repeatReads()
            let changedAt: Int64 = try history.value(Int64.self, named: Restores.changeName) ?? .max
            let since: Int64 = try known.first { $0.end == own.end }?.doubted?.lowerBound ?? own.start
            hasLost = hasLost || own.isRewind || changedAt >= since || hasWaited
            if isNews { try ReceivedElsewhere(history).tell(of: own.start...own.end, machine) }
            if !hasLost { history.emit(.notice(.databaseRestored)) }
            if !hasLost, isNews { try AwaitedDevices(history).add(othersOf: machine, after: own.end) }
        }
        if hasLost { try history.tell(.databaseRestored) }
    }

    /// Call it when the account's devices have changed, and when a message of a lost time has come.
    /// A device without a login sends nothing either.
    func markOrphans(_ machine: DeviceMachine?, logins: [String]) throws {
        guard let session = machine?.encryption, session.isListed else { return }
        let times: [ClosedRange<Int64>] = try doubted
        let listed: [DeviceID] = session.keys.ownChain.devices.map(\.id).filter { logins.contains("\($0)") }
        try AwaitedDevices(history).follow(listed: listed)
        for time in times { try Resends(history).markOrphans(within: time, listed: listed) }
        // This device may never have fetched the reader's chain.
        try Resends(history).warnOfOrphans(within: times, listed: listed) { name in
            guard let chain = Restores.chain(of: name, session) else { return true }
            // The own chain has had the removed author.
            return name == history.user ? chain.readers.count > 1 : chain.hasHadSeveralReaders
        }
        try ReceivedElsewhere(history).compare()
    }

    private static func chain(of name: String, _ session: EncryptedSession?) -> DeviceChain? {
        UserName(name).flatMap { session?.keys[$0].chain }
    }

    /// Call it for a message of another own device. One that has waited missed the questions after a lost time.
    func receiveOwn(_ arrival: Arrival) throws {
        let known: [Known] = try known
        if known.contains(where: { $0.doubted?.contains(arrival.time) == true }) { try Resends(history).searchAgain() }
        guard arrival.conversation != history.user, let notedAt = known.last?.notedAt,
            arrival.time <= notedAt + Resends.slack
        else { return }
        try DeletedReaders(history).doubt(arrival.conversation, at: arrival.time)
    }

    /// The machine has given up sending a message again.
    package func giveUp(_ hash: MessageID, in conversation: String) throws {
        for time in try doubted { try Resends(history).mark(hash, within: time) }
        try Resends(history).warn(of: hash, in: conversation)
    }

    /// Returns whether something may be lost for good.
    private func sendAgain(after named: [Known], _ machine: inout DeviceMachine?) throws -> Bool {
        let known: [Known] = try known
        let ends: [Int64] = [0, try lostTime?.upperBound ?? 0] + known.map(\.end)
        let new: [Known] = try named.prefix(Restores.knownMax).filter { !ends.contains($0.end) }.map(judged)
        guard !new.isEmpty else { return false }
        try history.setValue(Array((known + new).suffix(Restores.knownMax)), named: Restores.knownName)
        try PastBlocks(history).tellOwnDevices()
        var hasLost: Bool = false
        for time in new {
            guard let doubted = time.doubted else { continue }
            let choice: Resends.Choice = try Resends(history).choose(
                from: machine?.encryption.keptMessages ?? [], doubted: doubted,
                hasSeveralDevices: { Restores.chain(of: $0, machine?.encryption)?.hasHadSeveralReaders == true })
            let missing: MissingCopies = machine?.encryption.missingCopies ?? MissingCopies()
            if try Resends(history).follow(missing, doubted: doubted) { hasLost = true }
            machine?.sendAgain(choice.messages, behind: choice.turns(restoredAt: doubted.upperBound))
            let isGuess: Bool = doubted.lowerBound != time.start
            hasLost =
                try hasLost || choice.hasLost || isGuess && Resends(history).hasOneTick(before: doubted.lowerBound)
        }
        try AwaitedDevices(history).oweReturn()
        try DeletedReaders(history).doubtAwaited {
            Address($0).flatMap { machine?.encryption.keys.members(of: $0) } != nil
        }
        return hasLost
    }

    /// A lost time hides the earlier ones of its region. This device has heard of those before its latest message.
    private func judged(_ time: Known) throws -> Known {
        var time: Known = time
        time.notedAt = try history.nodeTime
        if time.isOfGoneRegion, time.generation <= 1 { return time }
        let sql: String = """
            SELECT time FROM message WHERE hash IS NOT NULL AND (NOT isLocal OR status BETWEEN ? AND ?)
            ORDER BY time DESC LIMIT 1
            """
        let latest: Int64? = try history.numbers(sql, [Resends.sent, RoostClient.Message.Status.read.rawValue]).first
        let end: Int64 = time.isOfGoneRegion ? max(try history.nodeTime, latest ?? 0) : time.end
        let heardUpTo: Int64 = min(latest ?? end, end)
        let isGuess: Bool = time.isRewind || time.isOfGoneRegion || time.generation > 1 && heardUpTo < time.start
        // Without a known start, it doubts the time for which it kept copies.
        time.doubted = (isGuess ? heardUpTo - 14 * Restores.day : time.start)...end
        return time
    }
}
