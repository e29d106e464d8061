import RoostCore

/// An acceptor's state for one register.
///
/// Implements single-decree Paxos (Lamport, "Paxos Made Simple", 2001). It becomes a register by deriving each value
/// from the previously decided one (Rystsov, "CASPaxos: Replicated State Machines without logs", 2018). Both functions
/// return the new state together with the reply. The caller must have the state on disk BEFORE it sends the reply,
/// because a promise or acceptance must survive restarts. For the same reason, a ``RegisterReader`` may only be given
/// state that is on disk.
public struct RegisterState: Equatable, Sendable {
    /// The acceptor refuses ballots below this one.
    public var promised: Ballot
    /// The ballot under which `value` was accepted; ``Ballot/zero`` if there is none.
    public var accepted: Ballot
    /// The accepted value; empty if there is none.
    public var value: [UInt8]

    /// Makes a state. The defaults are those of an acceptor without any history.
    public init(promised: Ballot = .zero, accepted: Ballot = .zero, value: [UInt8] = []) {
        self.promised = promised
        self.accepted = accepted
        self.value = value
    }

    /// The answer to a `prepare`.
    public enum PrepareReply: Equatable, Sendable {
        /// The acceptor will refuse lower ballots. Contains what it accepted before.
        case promised(accepted: Ballot, value: [UInt8])
        /// The acceptor has promised this higher ballot, or the requested ballot is not usable.
        case conflict(promised: Ballot)
    }

    /// The answer to an `accept`.
    public enum AcceptReply: Equatable, Sendable {
        /// The value was accepted.
        case accepted
        /// The acceptor has promised this higher ballot, or the requested ballot is not usable.
        case conflict(promised: Ballot)
    }

    /// Phase one. Repeats a promise for the same ballot, because the first reply may have been lost.
    public func preparing(_ ballot: Ballot) -> (state: RegisterState, reply: PrepareReply) {
        guard ballot.isUsable, ballot >= promised else { return (self, .conflict(promised: promised)) }
        var state = self
        state.promised = ballot
        return (state, .promised(accepted: accepted, value: value))
    }

    /// Phase two. Repeats an acceptance for the same ballot, because the first reply may have been lost.
    public func accepting(_ ballot: Ballot, value: [UInt8]) -> (state: RegisterState, reply: AcceptReply) {
        guard ballot.isUsable, ballot >= promised else { return (self, .conflict(promised: promised)) }
        return (RegisterState(promised: ballot, accepted: ballot, value: value), .accepted)
    }

    /// The state of an acceptor that takes over from another one: the higher promise, and the value with the higher
    /// accepted ballot. It can replace either of them, because it refuses everything that one of them would refuse.
    public func merged(with other: RegisterState) -> RegisterState {
        let last = other.accepted > accepted ? other : self
        return RegisterState(promised: max(promised, other.promised), accepted: last.accepted, value: last.value)
    }

    /// Encodes the state.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: value.count + 64)
        writer.write(promised)
        writer.write(accepted)
        writer.writeBytes(value)
        return writer.bytes
    }

    /// Maximum size of a value in bytes: a group of a thousand members with long names.
    public static let valueBytesMax = 80 * 1024

    /// Decodes a state.
    ///
    /// Throws if the bytes are not valid, or if they contain ballots that no acceptor can have accepted.
    public init(decoding bytes: [UInt8], valueBytesMax: Int = valueBytesMax) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        promised = try reader.readBallot()
        accepted = try reader.readBallot()
        value = try reader.readBytes(limit: valueBytesMax)
        try reader.finish()
        guard promised == .zero || promised.isUsable else { throw .invalidValue(field: "promised ballot") }
        guard accepted <= promised, accepted == .zero || accepted.isUsable else {
            throw .invalidValue(field: "accepted ballot")
        }
    }
}
