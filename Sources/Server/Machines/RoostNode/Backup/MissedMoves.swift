import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters
import RoostServerCore

/// The users who have moved into a region too late for its backup. It is given encoded ``SavedAccount``s in three
/// passes: the latest of the other regions, those of this region, and earlier ones of the other regions.
public struct MissedMoves: Sendable {
    /// An account from a former home.
    public struct Mover: Sendable {
        /// The time of that home's backup.
        public let backupAt: WallTime
        /// That of its last changes.
        public let savedAt: WallTime
        /// Its encoding, at home in this region.
        public let bytes: [UInt8]
        fileprivate let version: UInt64
    }

    /// A release takes some time, and the regions' clocks differ.
    private static let slack: TimeSpan = .seconds(60)

    private let restoredUpTo: WallTime
    /// The clusters that this region has been: it has another id after each restore.
    public var ids: Set<ClusterID>
    /// The latest in any other region, by user.
    private var marks: [String: HomeMark] = [:]
    /// By ``ReleaseMark/note(of:)``.
    private var releases: [Address: WallTime] = [:]
    /// By user.
    public private(set) var found: [String: Mover] = [:]

    /// Begins the search for a region whose backup and changes reach up to `time`.
    public init(into ids: Set<ClusterID>, upTo time: WallTime) { (self.ids, restoredUpTo) = (ids, time) }

    /// The users.
    public var names: Set<String> { Set(marks.keys.filter { move(of: $0) != nil }) }

    /// The regions for which users have left.
    public var targets: Set<ClusterID> { Set(marks.values.filter(Self.hasLeft).map(\.region)) }

    /// Notes a move or the release of a name.
    public mutating func note(abroad bytes: [UInt8]) throws(ByteReaderError) {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        if account.whole.isGroup {
            let key: Address = account.whole.part(.releaseNote)
            guard let release = ReleaseMark(stored: account.value(at: key)) else { return }
            return releases[key] = max(releases[key] ?? 0, release.time)
        }
        guard let mark = account.homeMark, marks[account.whole.text]?.precedes(mark) ?? true else { return }
        marks[account.whole.text] = mark
    }

    /// Forgets the user if this region's backup has the account, or knows what has become of it.
    public mutating func note(atHome bytes: [UInt8]) throws(ByteReaderError) {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        guard let move = move(of: account.whole.text) else { return }
        let mark: HomeMark? = account.homeMark
        let isServed: Bool = !account.value(at: account.whole).isEmpty && mark?.stage ?? .here == .here
        if mark?.precedes(move) == false || isServed && !isReleased(account) { marks[account.whole.text] = nil }
    }

    /// Whether a backup has read a user after the departure. The changes of the last seconds then make only a fragment.
    public static func isFragment(_ changed: [UInt8], of saved: [UInt8]) throws(ByteReaderError) -> Bool {
        guard let mark = try SavedAccount(decoding: saved).homeMark, mark.stage == .gone else { return false }
        return try SavedAccount(decoding: changed).homeMark == mark
    }

    /// Takes the account from a former home's backup of `time` with its changes up to `end`, unless it has a later
    /// one, or the name was released since. Returns whether it has taken it.
    public mutating func take(former bytes: [UInt8], from time: WallTime, upTo end: WallTime) throws(ByteReaderError)
        -> Bool
    {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        let (whole, version): (Address, UInt64) = (account.whole, account.homeMark?.version ?? 0)
        guard let move = move(of: whole.text), account.homeMark?.stage != .arriving,
            !account.value(at: whole).isEmpty, !isReleased(account),
            found[whole.text].map({ ($0.version, $0.savedAt) < (version, end) }) ?? true
        else { return false }
        // This region's groups and contacts may mean a former holder. Such an account is no older than the backup.
        guard Self.releasedAt(account) + Self.slack < restoredUpTo else { return false }
        var records: [ReplicaRecord] = [Self.setting(.home, to: move.encode(), in: account)]
        if case let stored = account.value(at: whole.part(.people)), !stored.isEmpty {
            var people: People = try People(decoding: stored)
            // This list may mean a former holder, or the restore may bring one back.
            let since: WallTime = min(time, restoredUpTo)
            for other in people.named where releasedAt(other) > since { people.forget(other) }
            records.append(Self.setting(.people, to: people.encode(), in: account))
        }
        let moved: [UInt8] = try SavedAccount.adding(records, to: bytes, of: whole)
        found[whole.text] = Mover(backupAt: time, savedAt: end, bytes: moved, version: version)
        return true
    }

    /// The mark that this region would have.
    private func move(of name: String) -> HomeMark? {
        marks[name].flatMap { Self.hasLeft($0) && ids.contains($0.region) ? $0.at(.here) : nil }
    }

    /// Whether its name was released after it was saved.
    private func isReleased(_ account: SavedAccount) -> Bool {
        account.whole.user.map(releasedAt) ?? 0 > Self.releasedAt(account)
    }

    private static func releasedAt(_ account: SavedAccount) -> WallTime {
        ReleaseMark(stored: account.value(at: account.whole.part(.released)))?.time ?? 0
    }

    private func releasedAt(_ name: UserName) -> WallTime { releases[ReleaseMark.note(of: name)] ?? 0 }

    private static func hasLeft(_ mark: HomeMark) -> Bool { mark.stage == .released || mark.stage == .gone }

    private static func setting(_ kind: StoredKind, to value: [UInt8], in account: SavedAccount) -> ReplicaRecord {
        let key: Address = account.whole.part(kind)
        let ballot: Ballot = max(account.register(key).promised, account.register(account.whole).promised)
        let state: RegisterState = RegisterState(promised: ballot, accepted: ballot, value: value)
        return .register(key: key, state.decided(above: ballot, by: 1))
    }
}
