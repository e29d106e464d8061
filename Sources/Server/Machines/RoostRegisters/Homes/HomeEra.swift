import RoostConsensus
import RoostCore

/// A range of a name's marks, with a range of ballots above those of all earlier eras.
///
/// `gone` wipes only memory. Once the fence is lifted, a start merges what the log still has, which may be of another
/// holder. So a name enters such a region in a new era, and with a value for each of its registers.
public struct HomeEra: Sendable {
    private static let versions: UInt64 = 1 << 16
    private static let rounds: UInt64 = 1 << 44
    /// Added within an era. The target may have the emptied registers of an earlier holder who has never moved.
    private static let roundsOfMove: UInt64 = 1 << 32

    private let number: UInt64

    /// The era of a mark.
    public init(of mark: HomeMark) { self.init(number: mark.version / Self.versions) }

    /// The first era after all of these marks.
    public init(after marks: [HomeMark]) { self.init(number: (marks.map(\.version).max() ?? 0) / Self.versions + 1) }

    private init(number: UInt64) { self.number = min(number, Ballot.roundMax / Self.rounds - 1) }

    /// The version of its first mark.
    public var firstVersion: UInt64 { number * Self.versions }

    private var floor: Ballot { Ballot(round: number * Self.rounds, proposer: Ballot.zero.proposer) }

    /// The registers of a user or a group as the new home must store them, by address.
    public func arriving(_ registers: [Address: RegisterState], of user: Address)
        -> [(key: Address, value: RegisterState)]
    {
        let moved: [Address: RegisterState] = registers.mapValues { state in
            let accepted: Ballot = raised(state.accepted)
            return RegisterState(
                promised: max(raised(state.promised), accepted), accepted: accepted, value: state.value)
        }
        return moved.merging(blanks(of: user)) { $0.merged(with: $1) }.sorted { $0.key < $1.key }
    }

    /// The same for a user who has only an account, and comes from no region.
    public func arriving(_ account: Account) -> [(key: Address, value: RegisterState)] {
        let user = Address(account.name)
        return arriving([user: RegisterState(promised: floor, accepted: floor, value: account.encode())], of: user)
    }

    private func raised(_ ballot: Ballot) -> Ballot {
        guard ballot != .zero else { return ballot }
        let round: UInt64 =
            ballot < floor ? floor.round + ballot.round % Self.rounds + 1 : ballot.round + Self.roundsOfMove
        return Ballot(round: min(round, Ballot.roundMax), proposer: ballot.proposer)
    }

    /// Empties all that a release does.
    private func blanks(of user: Address) -> [Address: RegisterState] {
        guard number > 0, user.kind == .user else { return [:] }
        let parts: [Address] = StoredKind.allCases.filter { $0.rules.release == .empty }.map { user.part($0) }
        let pages: [Address] = (0..<Limits.chainEntriesMax / ChainPage.entryCount).map(user.chainPage)
        // The time of a release there must stay, because it hides the mailbox of that holder.
        var blanks: [Address: RegisterState] = [user.part(.released): RegisterState(promised: floor)]
        for key in parts + pages { blanks[key] = RegisterState(promised: floor, accepted: floor) }
        return blanks
    }
}
