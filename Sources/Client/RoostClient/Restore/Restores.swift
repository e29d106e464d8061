import GRDB
import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames

/// The restores and rewinds that this device knows of, and whether the person must hear of one.
struct Restores {
    private struct Known: Codable {
        let start: Int64
        let end: Int64
        let generation: Int

        var isRewind: Bool { start < end && (end - start).isMultiple(of: Restores.day) }
        /// A rewind knows no start, and loses little. So it doubts only the time for which copies are kept.
        var doubted: ClosedRange<Int64> { (isRewind ? max(start, end - 14 * Restores.day) : start)...end }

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

    init(_ history: History) { self.history = history }

    /// The lost time of this account's home. Its nodes know nothing of it.
    var lostTime: ClosedRange<Int64>? {
        get throws { try history.value(ClosedRange<Int64>.self, named: Restores.ownName) }
    }

    private var known: [Known] { get throws { try history.value([Known].self, named: Restores.knownName) ?? [] } }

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
        if machine?.encryption.isListed == false { try EarlierMessages(history).noteStart() }
        let own: Known = Known(LostTime(backupAt: welcome.backupAt, restoredAt: welcome.restoredAt, generation: 1))
        // Nodes of release 0.7 name only the own home.
        let named: [Known] = welcome.lostTimes.isEmpty ? [own] : welcome.lostTimes.map(Known.init)
        machine?.blockedTimes = try PastBlocks(history).times()
        var hasLost: Bool = try sendAgain(after: named, &machine)
        if own.end > 0, try lostTime?.upperBound != own.end {
            try history.setValue(own.start...own.end, named: Restores.ownName)
            // The members' next positions cover these numbers, whether or not they got the messages.
            try history.run(
                "UPDATE message SET originNumber = NULL WHERE origin = ? AND status IN (?, ?) AND time BETWEEN ? AND ?",
                [History.groupOrigin, Resends.sent, Resends.failed, own.start, own.end])
            machine?.repeatReads()
            let changedAt: Int64 = try history.value(Int64.self, named: Restores.changeName) ?? .max
            hasLost = hasLost || own.isRewind || changedAt >= own.start
            if !hasLost { history.emit(.notice(.databaseRestored)) }
        }
        if hasLost { try history.tell(.databaseRestored) }
    }

    /// The machine has given up sending a message again.
    func giveUp(_ hash: MessageID) throws {
        for time in try known { try Resends(history).mark(hash, within: time.doubted) }
    }

    /// Returns whether something may be lost for good.
    private func sendAgain(after named: [Known], _ machine: inout DeviceMachine?) throws -> Bool {
        let known: [Known] = try known
        let ends: [Int64] = [0, try lostTime?.upperBound ?? 0] + known.map(\.end)
        let new: [Known] = named.prefix(Restores.knownMax).filter { !ends.contains($0.end) }
        guard !new.isEmpty else { return false }
        try history.setValue(Array((known + new).suffix(Restores.knownMax)), named: Restores.knownName)
        try PastBlocks(history).tellOwnDevices()
        var hasLost: Bool = false
        for time in new {
            let hasMissedOne: Bool = time.generation > (known.map(\.generation).max() ?? 0) + 1
            let choice: Resends.Choice = try Resends(history).choose(
                from: machine?.encryption.keptMessages ?? [], undeliveredSince: hasMissedOne ? 0 : time.start,
                deliveredSince: time.isRewind ? .max : time.start, doubted: time.doubted)
            machine?.sendAgain(choice.messages, behind: choice.turns(restoredAt: time.end))
            hasLost = hasLost || choice.hasLost
        }
        return hasLost
    }
}
