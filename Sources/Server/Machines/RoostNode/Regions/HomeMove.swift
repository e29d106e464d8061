import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// Takes one fenced user or group to another region, one request at a time. After a failure it begins again with the
/// decided mark, because every step may be repeated, also by other owners.
struct HomeMove: Sendable {
    enum Action: Sendable {
        /// Change or read the user's mark in a region, and answer with `markAnswered`.
        case change(StoredChange?, in: ClusterID)
        /// Ask all old owners for their first page, and answer with `ownersAnswered`.
        case export(move: UInt64)
        /// Answer with `ownersAnswered`.
        case copy(AccountCopy.Step, move: UInt64, to: ClusterID)
        /// Call `begin` after a pause.
        case pause
        case end
    }

    private enum Step: Sendable {
        /// Reading or raising this region's mark, which then says what is left.
        case deciding
        case exporting(HomeMark)
        case announcing(HomeMark)
        case copying(HomeMark)
        case opening(HomeMark)
        /// In the target: asking the old home whether it has given the move up.
        case waiting(HomeMark)
    }

    /// The user is served nowhere meanwhile.
    private static let patience: TimeSpan = .seconds(20)

    private let user: Address
    private let home: ClusterID
    private var step: Step = .deciding
    private var copy: AccountCopy?
    /// The latest move that this node has worked on.
    private var leaving: HomeMark?
    private var giveUpAt: Instant = .distantFuture
    /// The steps of the current copy, and the most that any has made.
    private var steps: (current: Int, best: Int) = (0, 0)

    init(_ user: Address, from home: ClusterID) { (self.user, self.home) = (user, home) }

    mutating func begin() -> Action { decide(.keep) }

    /// `targets` are the regions that are not retired.
    mutating func markAnswered(_ answer: RegisterAnswer, targets: [ClusterID], now: Instant) -> Action {
        guard case .value(let value) = answer else { return .pause }
        let stored: HomeMark? = HomeMark(stored: value)
        switch step {
        case .deciding:
            return stored.map { proceed(from: $0, targets: targets, now: now) } ?? .end
        case .announcing(let mark):
            guard stored == arrival(of: mark) else { return giveUp(mark) }
            return continueCopy(mark)
        case .opening(let mark):
            return decide(.home(.raise(to: mark.at(.gone))))
        case .waiting(let mark):
            return stored?.version ?? 0 > mark.version ? decide(.home(.raise(to: mark.at(.gone)))) : .pause
        case .exporting, .copying:
            return .pause
        }
    }

    mutating func ownersAnswered(_ answers: CallResult<GatewayReply.Kind>, now: Instant) -> Action {
        switch step {
        case .exporting(let mark):
            guard let first = AccountCopy(firstPages: answers, of: user, in: HomeEra(of: mark)) else { return .pause }
            // An empty copy would make a second home.
            guard first.hasAccount else { return giveUp(mark) }
            (copy, step, steps.current) = (first, .announcing(mark), 0)
            return .change(.home(.raise(to: arrival(of: mark))), in: mark.region)
        case .copying(let mark):
            guard answers.end == .reached, let answer = answers.accepted.first?.answer, copy?.answered(answer) == true
            else { return .pause }
            steps.current += 1
            if steps.current > steps.best { (steps.best, giveUpAt) = (steps.current, now + HomeMove.patience) }
            return continueCopy(mark)
        case .deciding, .announcing, .opening, .waiting:
            return .pause
        }
    }

    private mutating func proceed(from mark: HomeMark, targets: [ClusterID], now: Instant) -> Action {
        switch mark.stage {
        case .leaving:
            if leaving != mark { (leaving, giveUpAt, steps) = (mark, now + HomeMove.patience, (0, 0)) }
            guard now < giveUpAt, mark.region != home, targets.contains(mark.region) else { return giveUp(mark) }
            step = .exporting(mark)
            return .export(move: mark.version)
        case .released where targets.contains(mark.region):
            step = .opening(mark)
            return .change(.home(.raise(to: mark.at(.here))), in: mark.region)
        case .released:
            return decide(.home(.raise(to: mark.at(.gone))))
        case .staying:
            return decide(.home(.raise(to: mark.at(.here))))
        case .arriving where targets.contains(mark.region):
            step = .waiting(mark)
            return .change(nil, in: mark.region)
        case .arriving, .here, .gone:
            return .end
        }
    }

    private func arrival(of mark: HomeMark) -> HomeMark {
        HomeMark(version: mark.version, region: home, stage: .arriving)
    }

    private mutating func continueCopy(_ mark: HomeMark) -> Action {
        guard let next = copy?.step else { return decide(.home(.raise(to: mark.at(.released)))) }
        step = .copying(mark)
        return .copy(next, move: mark.version, to: mark.region)
    }

    private mutating func giveUp(_ mark: HomeMark) -> Action {
        decide(.home(.giveUp(mark, stayingIn: home)))
    }

    private mutating func decide(_ change: StoredChange) -> Action {
        (step, copy) = (.deciding, nil)
        return .change(change, in: home)
    }
}
