import RoostConsensus
import RoostCore

/// Reads a user's keys before a change. If many entries have gathered, it first moves the oldest ones to a page.
///
/// The page is stored before the entries are dropped, and it never changes afterwards. So the move can be abandoned
/// between any two steps and repeated, and several clients can make it at the same time.
public struct PageMove: Equatable, Sendable {
    /// The next step.
    public enum Step: Equatable, Sendable {
        /// Carry out this request and pass on the answer.
        case ask(RegisterRequest)
        /// The user's current keys; `nil` if there are none.
        case ended(PublishedKeys?)
        /// The request that failed, with its answer: nothing has changed for readers.
        case failed(RegisterAnswer)
        /// Another request has begun a new chain meanwhile.
        case overtaken
    }

    private enum Stage: Equatable, Sendable {
        case reading
        case storing(ChainPage, index: Int)
        case dropping
    }

    private let user: UserName
    private var stage = Stage.reading

    /// Starts for the keys of this user.
    public init(of user: UserName) {
        self.user = user
    }

    /// The first request.
    public var first: RegisterRequest { .read(Address(user).part(PublishedKeys.part)) }

    /// Handles the answer to the latest request and returns the next step.
    public mutating func answered(_ answer: RegisterAnswer) throws(ByteReaderError) -> Step {
        guard case .value(let value) = answer else {
            let isOutdated = answer == .refused(reason: ChainPageChange.Refusal.outdated.rawValue)
            if case .storing = stage, isOutdated { return .overtaken }
            return .failed(answer)
        }
        switch stage {
        case .reading:
            let keys = try PublishedKeys(stored: value)
            guard let keys, keys.needsPage, let page = keys.nextPage else { return .ended(keys) }
            stage = .storing(page, index: keys.pages)
            return .ask(.change(Address(user).chainPage(keys.pages), .chainPage(.put(page))))
        case .storing(let page, let index):
            stage = .dropping
            let change = KeysChange(of: user, .dropPage(page, index: index))
            return .ask(.change(Address(user).part(PublishedKeys.part), .keys(change)))
        case .dropping:
            return .ended(try PublishedKeys(stored: value))
        }
    }
}
