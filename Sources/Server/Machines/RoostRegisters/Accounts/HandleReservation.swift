import RoostConsensus
import RoostCore

/// Claims a handle for an account. No two accounts ever have the same handle at the same time, although the claim
/// involves three registers on three slots and may be abandoned between any two steps.
///
/// 1. The account records the claim under a new id (`pending`).
/// 2. The handle's register is changed to (user, id), provided that it was empty or held a stale claim.
/// 3. The account confirms the claim (`taken`), if it is still pending under this id. Its previous handle is released.
///
/// A claim is stale if the account named in the register knows its id neither as pending nor as taken. Each claim gets
/// a new random id, so a stale claim stays stale. An account that is named in a register and knows the id is safe,
/// because a register is never changed from a claim that is not stale. So from step 1 until the account gives up the
/// id, only (user, id) itself can follow (user, id).
///
/// An abandoned claim leaves at worst a pending entry in a register. The account can claim that handle again. Other
/// accounts cannot, until the account claims another one or is deleted. A handle belongs to an account only if
/// `Account.has(_:_:)` says so.
public struct HandleReservation: Equatable, Sendable {
    /// The result of a claim.
    public enum Outcome: Equatable, Sendable {
        /// The handle belongs to the account. Contains the account's new value.
        case taken(Account)
        /// Another account has the handle.
        case anothers
        /// A later claim of the same account replaced this one.
        case superseded
        /// The account does not exist or is not active.
        case noAccount
        /// Others changed the register too many times.
        case contended
        /// A stored value could not be read.
        case unreadable
        /// The owners of a register could not be reached. The handle may or may not have been claimed; the claim can be
        /// started again.
        case unavailable
    }

    /// The next step.
    public enum Step: Equatable, Sendable {
        /// Carry out this request and pass on the answer.
        case ask(RegisterRequest)
        /// The claim has ended.
        case ended(Outcome)
    }

    private enum Stage: Equatable, Sendable {
        case beginning
        case reading
        /// Checking whether this existing claim is stale. It may be an earlier one of the same account.
        case checking(HandleHolder)
        case claiming
        case confirming
        /// The claim failed: removing it from the account.
        case withdrawing(Outcome)
        /// Clearing the register of the previous handle. Optional, because that claim is stale anyway.
        case releasing(Account)
    }

    /// Maximum number of attempts while others keep changing the register.
    static let attemptsMax = 8

    private let user: UserName
    private let claim: HandleClaim
    private var stage = Stage.beginning
    private var attempts = 0
    /// Whether the outcome of changing the handle's register was unknown once.
    private var hadUnknownOutcome = false
    /// The account's previous handle of the same kind.
    private var before: HandleClaim?

    /// Starts a claim for a user. Its id must be new and random.
    public init(user: UserName, claim: HandleClaim) {
        self.user = user
        self.claim = claim
    }

    /// The first request.
    public var first: RegisterRequest {
        .change(Address(user), .account(.beginClaim(claim)))
    }

    /// Handles the answer to the latest request and returns the next step.
    public mutating func answered(_ answer: RegisterAnswer) -> Step {
        switch answer {
        case .value(let value):
            do throws(ByteReaderError) {
                return try found(value)
            } catch {
                return .ended(.unreadable)
            }
        case .refused(let reason): return refused(reason)
        case .outcomeUnknown where stage == .claiming && !hadUnknownOutcome:
            // Probably many concurrent changes. Read the register to find out: only this claim writes this id.
            hadUnknownOutcome = true
            return read()
        case .unavailable, .outcomeUnknown:
            if case .releasing(let account) = stage { return .ended(.taken(account)) }
            if case .withdrawing(let outcome) = stage { return .ended(outcome) }
            return .ended(.unavailable)
        }
    }

    private mutating func found(_ value: [UInt8]) throws(ByteReaderError) -> Step {
        switch stage {
        case .beginning:
            let account = try Account(decoding: value)
            before = account.taken.first { $0.handle.kind == claim.handle.kind }
            // The account has this handle already, and its existing id can stay.
            return before?.handle == claim.handle ? withdraw(.taken(account)) : read()
        case .reading:
            guard !value.isEmpty else { return takeOver(from: nil) }
            let holder = try HandleHolder(decoding: value)
            guard holder != own else { return confirm() }
            stage = .checking(holder)
            return .ask(.read(Address(holder.user)))
        case .checking(let holder):
            let isKnown = value.isEmpty ? false : try Account(decoding: value).knows(holder.id)
            return isKnown ? withdraw(.anothers) : takeOver(from: holder)
        case .claiming:
            return confirm()
        case .confirming:
            let account = try Account(decoding: value)
            guard let before else { return .ended(.taken(account)) }
            stage = .releasing(account)
            return .ask(HandleReservation.release(before, of: user))
        case .withdrawing(let outcome):
            return .ended(outcome)
        case .releasing(let account):
            return .ended(.taken(account))
        }
    }

    private mutating func refused(_ reason: UInt8) -> Step {
        switch stage {
        case .beginning:
            return .ended(reason == AccountChange.Refusal.unreadable.rawValue ? .unreadable : .noAccount)
        case .claiming:
            attempts += 1
            return attempts < HandleReservation.attemptsMax ? read() : withdraw(.contended)
        case .confirming:
            // The claim that replaced the pending one made it stale, so others may overwrite its register.
            return .ended(reason == AccountChange.Refusal.claimGone.rawValue ? .superseded : .noAccount)
        case .withdrawing(let outcome):
            return .ended(outcome)
        case .releasing(let account):
            return .ended(.taken(account))
        case .reading, .checking:
            return .ended(.unreadable)
        }
    }

    private var own: HandleHolder { HandleHolder(user: user, id: claim.id) }

    private mutating func read() -> Step {
        stage = .reading
        return .ask(.read(claim.handle.address))
    }

    private mutating func takeOver(from holder: HandleHolder?) -> Step {
        stage = .claiming
        return .ask(.change(claim.handle.address, .handle(HandleChange(from: holder, to: own))))
    }

    private mutating func confirm() -> Step {
        stage = .confirming
        return .ask(.change(Address(user), .account(.confirmClaim(claim))))
    }

    private mutating func withdraw(_ outcome: Outcome) -> Step {
        stage = .withdrawing(outcome)
        return .ask(.change(Address(user), .account(.dropClaim(claim))))
    }

    /// The request to clear the register of a claim that its account has given up.
    public static func release(_ claim: HandleClaim, of user: UserName) -> RegisterRequest {
        .change(
            claim.handle.address, .handle(HandleChange(from: HandleHolder(user: user, id: claim.id), to: nil)))
    }
}
