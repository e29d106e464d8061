/// A value that a quorum has accepted, and its ballot. Only a finished ``RegisterProposer`` makes one, and it lets the
/// next change skip phase one.
public struct DecidedValue: Equatable, Sendable {
    let ballot: Ballot
    let value: [UInt8]
}
