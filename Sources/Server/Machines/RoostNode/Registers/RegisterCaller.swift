import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// The recipient of a register's answer.
package enum RegisterCaller: Equatable, Sendable {
    /// The shell, which sent a ``RegisterRequest``.
    case request(UInt64)
    /// A session that is logging in.
    case login(GatewayToken, AccessToken)
    /// A session that has logged in.
    case session(GatewayToken, SessionRead)
    /// A batch whose sender may be blocked, according to an owner.
    case block(CallID)
    /// A group's sequencer, in the round with this token.
    case sequencer(GatewayToken)
    /// The shell, which begins a new identity of this user.
    case identity(UInt64, of: Address)
    /// The shell, whose change of this group's list must wait for the group's rewind.
    indirect case edit(UInt64, of: Address, StoredChange)
    /// A gap in a group's stream, which may be closed if the sequence is done with its numbers.
    indirect case gap(Gap, group: Address)
    /// The same gap after that read. A number gets its debt in the backlog before it leaves the sequence.
    indirect case debts(Gap, group: Address)
    /// A deletion check that found different versions of this user's account.
    case deletionCheck(Address)
    /// One region's part of the search for a home. It reads the address's register, or the mark behind a refusal.
    case search(Address, in: ClusterID, attempt: UInt64, isOfMark: Bool)
    /// A round that creates a name which no region has.
    case claim(GatewayToken)
    /// The move of this user.
    case move(Address)
    /// Nobody: the outcome does not matter.
    case nobody
}

/// What a gateway must handle for its ``RegisterOperations``.
package enum RegisterOutcome: Equatable, Sendable {
    /// The answer for a login, a session, a block or an identity.
    case answer(RegisterCaller, RegisterAnswer)
    /// An address has left the home that was known.
    case homeChanged(Address)
    /// The home for a call, a session or the receipts. It may be in the region that has refused them.
    case found(GatewayToken, Address, isSameRegion: Bool)
    /// No region has the address that a call or a session is about.
    case nowhere(GatewayToken, Address)
    /// A call needs a region that is cut off. A client's messages to others would wait behind it.
    case stuck(GatewayToken, Address)
}

/// The end of a search, for a sequencer's round or the presence hub.
struct FoundHome: Sendable {
    let token: GatewayToken
    let whole: Address
    let exists: Bool
}
