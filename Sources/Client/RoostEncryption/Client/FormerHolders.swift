import RoostCore

/// Lets a device meet the holders of a name in their order, although the nodes answer for the present one.
///
/// The session takes the chain of a former holder by the rules for any answer. So it gives the server no further power.
struct FormerHolders: Equatable, Sendable {
    /// What to do with an answer about the keys of a name.
    enum Step: Equatable, Sendable {
        case take
        /// Take it only for reading. Ask again, unless its identity waits for the person: the next would replace it.
        case takeFormer
        /// Drop it, and ask again at once.
        case ask
        /// It would end the stored identity too early. Ask again later.
        case wait
    }

    private static let devicesMax: Int = 16
    /// How long the next holder waits for the backlog, for the former one's chain, and for groups with its messages.
    private static let patience: TimeSpan = .seconds(60)
    /// With so many waiting messages the device sends no `ack`, so the rest of the backlog may not come.
    private static let stallCount: Int = 100
    private static let stallPatience: TimeSpan = .seconds(3)

    /// The devices in the request that is on its way.
    private(set) var questions: [UserName: [DeviceID]] = [:]
    /// Devices for which the nodes have shown no chain that may be taken. The present holder's can get one later.
    private var unexplained: [UserName: Set<DeviceID>] = [:]
    private var failingSince: [UserName: WallTime] = [:]
    private var waitingSince: [UserName: WallTime] = [:]
    /// The names whose last answer has waited.
    private(set) var deferred: Set<UserName> = []

    mutating func judge(_ answer: EncryptedSession.Answer, about name: NameBacklog, now: WallTime) -> Step {
        deferred.remove(name.user)
        let step: Step =
            questions.removeValue(forKey: name.user).map { judge(former: answer, to: $0, name, now: now) }
            ?? judge(present: answer, name)
        if step == .take { unexplained[name.user] = nil }
        guard step != .ask, case .keys(let shown) = answer, name.isEnded(by: shown) else { return step }
        let waited: TimeSpan = now.since(waitingSince[name.user] ?? now)
        let isStalled: Bool = name.waitingCount >= FormerHolders.stallCount && waited >= FormerHolders.stallPatience
        guard waited < FormerHolders.patience, name.needsStoredChain || !name.hasDrained && !isStalled else {
            waitingSince[name.user] = nil
            return step
        }
        waitingSince[name.user] = waitingSince[name.user] ?? now
        deferred.insert(name.user)
        return .wait
    }

    /// Returns whether the answer that has waited can be taken now. It does so once.
    mutating func resumes(_ name: NameBacklog) -> Bool {
        name.hasDrained && !name.needsStoredChain && deferred.remove(name.user) != nil
    }

    private mutating func judge(present answer: EncryptedSession.Answer, _ name: NameBacklog) -> Step {
        var named: Set<DeviceID> = []
        switch answer {
        case .refused("UNKNOWN_USER", _), .refused("NO_KEYS", _): break
        case .keys(let shown) where name.isEnded(by: shown) || shown.isDeleted && shown.identity != name.identity:
            named = Set(shown.entries.compactMap(DeviceChain.subject))
        default: return .take
        }
        let wanted: [DeviceID] = name.unknownDevices.subtracting(named.union(unexplained[name.user] ?? [])).sorted()
        guard !name.isOwn, !wanted.isEmpty else {
            failingSince[name.user] = nil
            return .take
        }
        questions[name.user] = Array(wanted.prefix(FormerHolders.devicesMax))
        return .ask
    }

    private mutating func judge(
        former answer: EncryptedSession.Answer, to asked: [DeviceID], _ name: NameBacklog, now: WallTime
    ) -> Step {
        var devices: [DeviceID] = asked
        let failedAt: WallTime = failingSince.removeValue(forKey: name.user) ?? now
        switch answer {
        case .refused("UNKNOWN_USER", _), .refused("NO_KEYS", _): break
        case .keys(let shown):
            // Nodes of release 0.7 answer for the present holder.
            guard shown.isDeleted, shown.user == name.user, shown.from == 0, shown.entries.count == shown.length,
                case .success(let chain) = Result(catching: {
                    try DeviceChain(user: name.user).appending(shown.entries)
                }),
                asked.contains(where: chain.names)
            else { break }
            if name.mayTake(chain, releasedAt: shown.releasedAt) { return .takeFormer }
            devices = asked.filter(chain.names)
        default:
            failingSince[name.user] = failedAt
            // The region with the chain may be lost for good.
            if now.since(failedAt) < FormerHolders.patience { return .take }
        }
        unexplained[name.user, default: []].formUnion(devices)
        return .ask
    }
}
