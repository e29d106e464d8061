import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters

/// The users who have moved into a region too late for its backup. It is given encoded ``SavedAccount``s in three
/// passes: the latest of the other regions, those of this region, and earlier ones of the other regions.
public struct MissedMoves: Sendable {
    private let region: ClusterID
    /// The mark that this region would have.
    private var moves: [String: HomeMark] = [:]
    private var found: [String: (version: UInt64, bytes: [UInt8])] = [:]

    /// `region` is the cluster that has made the backup.
    public init(into region: ClusterID) { self.region = region }

    /// The users.
    public var names: Set<String> { Set(moves.keys) }

    /// The encoded accounts that were found, each at home in this region.
    public var accounts: [String: [UInt8]] { found.mapValues(\.bytes) }

    /// Notes the user if it has left for this region.
    public mutating func note(abroad bytes: [UInt8]) throws(ByteReaderError) {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        guard account.whole.kind == .user, let mark = account.homeMark, mark.region == region,
            mark.stage == .released || mark.stage == .gone, moves[account.whole.text]?.version ?? 0 < mark.version
        else { return }
        moves[account.whole.text] = mark.at(.here)
    }

    /// Forgets the user if this region's backup has the account, or knows what has become of it.
    public mutating func note(atHome bytes: [UInt8]) throws(ByteReaderError) {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        guard let move = moves[account.whole.text] else { return }
        let mark: HomeMark? = account.homeMark
        let isServed: Bool = !account.register(account.whole).value.isEmpty && mark?.stage ?? .here == .here
        if isServed || mark?.precedes(move) == false { moves[account.whole.text] = nil }
    }

    /// Takes the account of a former home, unless a later home has given it. Returns whether it was one.
    public mutating func take(former bytes: [UInt8]) throws(ByteReaderError) -> Bool {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        let (whole, version): (Address, UInt64) = (account.whole, account.homeMark?.version ?? 0)
        guard let move = moves[whole.text], version <= move.version, account.homeMark?.stage != .arriving,
            !account.register(whole).value.isEmpty, found[whole.text].map({ $0.version < version }) ?? true
        else { return false }
        let ballot: Ballot = max(account.register(whole.part(.home)).promised, account.register(whole).promised)
        let mark: RegisterState = RegisterState(promised: ballot, accepted: ballot, value: move.encode())
        let record: ReplicaRecord = .register(key: whole.part(.home), mark.decided(above: ballot, by: 1))
        found[whole.text] = (version, try SavedAccount.adding([record], to: bytes, of: whole))
        return true
    }
}
