import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostSession

/// The register operations in progress on one shard, by token.
struct RegisterOperations: Sendable {
    /// The recipient of an answer.
    enum Caller: Equatable, Sendable {
        /// The shell, which sent a ``RegisterRequest``.
        case request(UInt64)
        /// A session that is logging in.
        case session(GatewayToken, AccessToken)
        /// A session whose privacy settings may have changed.
        case settings(GatewayToken)
        /// The same, after the account has said this.
        case people(GatewayToken, SessionPrivacy.Settings)
        /// A session whose device may have a new token.
        case token(GatewayToken)
        /// A batch whose sender may be blocked, according to an owner.
        case block(CallID)
        /// A session whose user writes to this person and thereby accepts them.
        case acceptance(GatewayToken, of: Address)
        /// A group's sequencer, in the round with this token.
        case sequencer(GatewayToken)
        /// A session that opens a stream to a group, or queries its state.
        case sender(GatewayToken, OutboundKey, query: UInt64?)
        /// A session whose messages a group has refused.
        case formerMember(GatewayMachine.FormerMember)
        /// The shell, which begins a new identity of this user.
        case identity(UInt64, of: Address)
        /// The shell, whose change of this group's list must wait for the group's rewind.
        indirect case edit(UInt64, of: Address, StoredChange)
        /// A deletion check that found different versions of this user's account.
        case deletionCheck(Address)
        /// The search for a home, which reads an address's register, or the mark behind a refusal.
        case search(GatewayMachine.HomeQuestion, isOfMark: Bool)
        /// A round that creates a name which no region has.
        case claim(GatewayToken)
        /// The move of this user.
        case move(Address)
        /// Nobody: the outcome does not matter.
        case nobody
    }

    /// A read that usually takes one round trip.
    struct Read: Sendable {
        let key: Address
        /// The region to ask, wherever the home is.
        let region: ClusterID?
        let slot: Slot
        let caller: Caller
        var reader: RegisterReader
        /// When to stop waiting for silent owners.
        let waitUntil: Instant
        let deadline: Instant
        /// Whether an owner in that region has a fence.
        var isRefused: Bool = false
    }

    /// A change, or reads that found an undecided value.
    struct Round: Sendable {
        let key: Address
        /// The region to ask, wherever the home is.
        let region: ClusterID?
        var slot: Slot
        /// Whether the slot's region may become the first home of the address.
        var creates: Bool
        let change: StoredChange
        let callers: [Caller]
        var proposer: RegisterProposer<StoredChange>
    }

    var reads: OrderedDictionary<GatewayToken, Read> = [:]
    var rounds: OrderedDictionary<GatewayToken, Round> = [:]
    var queue = RoundQueue()
    var recentRounds = RecentRounds()
    /// Answers for group sequencers, to be passed on by the shard.
    var sequencerAnswers: [(round: GatewayToken, answer: RegisterAnswer)] = []
    /// Accounts from deletion checks whose decision has ended, successfully or not. To be handled by the shard.
    var decidedAccounts: [Address] = []
    var random: SeededRandom

    init(random: SeededRandom) {
        self.random = random
    }

    var isBusy: Bool { !reads.isEmpty || !rounds.isEmpty }
}
