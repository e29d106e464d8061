import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters

/// Values of registers that may be newer than a backup. The highest ballot wins, so they may come in any order, and
/// more than once.
public struct RegisterChanges: Sendable {
    private var accounts: [Address: [Address: RegisterState]] = [:]
    /// Encoded accounts as they were read after their latest move into the region.
    private var arrivals: [Address: (mark: HomeMark, bytes: [UInt8])] = [:]

    /// Makes an empty set.
    public init() {}

    /// The users, groups and other records that have changed.
    public var names: [String] { accounts.keys.map(\.text) }

    /// The users who have moved into this region, or have stayed after a failed move, in their order.
    public var arrived: [Address] {
        accounts.keys.filter { whole in
            whole.kind == .user && HomeMark(stored: accounts[whole]?[whole.part(.home)]?.value ?? [])?.stage == .here
        }.sorted()
    }

    /// Whether `roost backup --follow` saves this value.
    static func follows(_ state: RegisterState, at key: Address) -> Bool {
        guard state.accepted != .zero else { return false }
        guard let rules = key.storedKind?.rules else { return true }
        if case .leaveOut = rules.restore { return false }
        return rules.backup == .save || state.value.isEmpty
    }

    package mutating func add(_ state: RegisterState, at key: Address) {
        let merged: RegisterState = accounts[key.whole]?[key]?.merged(with: state) ?? state
        accounts[key.whole, default: [:]][key] = merged
    }

    /// Adds encoded changes. Several encodings may stand in a row.
    public mutating func add(encoded bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        while reader.left > 0 {
            let key: Address = try reader.readAddress()
            add(try RegisterState(decoding: try reader.readBytes(limit: bytes.count)), at: key)
        }
    }

    /// Adds the registers of an encoded ``SavedAccount``. A group's sequence is only for comparisons.
    public mutating func add(account bytes: [UInt8], withOrder: Bool = false) throws(ByteReaderError) {
        for case (.register(let key, let state), _) in try SavedAccount(decoding: bytes).records
        where Self.follows(state, at: key) || withOrder && key.storedKind == .order {
            add(state, at: key)
        }
    }

    /// Adds an encoded ``SavedAccount`` that has moved in. It replaces one from before that move.
    public mutating func add(arrival bytes: [UInt8]) throws(ByteReaderError) {
        let account: SavedAccount = try SavedAccount(decoding: bytes)
        if let mark = account.homeMark { arrivals[account.whole] = (mark, bytes) }
    }

    /// Encodes the registers. An empty set has no bytes.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        for (key, state) in accounts.values.joined().sorted(by: { $0.key < $1.key }) {
            writer.write(key)
            writer.writeBytes(state.encode())
        }
        return writer.bytes
    }

    /// Takes out the changes of an account, and returns the account with them; `nil` if it has none.
    /// `bytes` is the encoded ``SavedAccount``, or `nil` if it is newer than the backup.
    public mutating func apply(to bytes: [UInt8]?, of name: String) throws(ByteReaderError) -> [UInt8]? {
        guard let whole = Address(name), let changed = accounts.removeValue(forKey: whole) else { return nil }
        var bytes: [UInt8]? = bytes
        var old: SavedAccount = if let bytes { try SavedAccount(decoding: bytes) } else { SavedAccount(whole) }
        var records: [ReplicaRecord] = changed.sorted { $0.key < $1.key }.map { .register(key: $0.key, $0.value) }
        if let arrival = arrivals.removeValue(forKey: whole), old.homeMark?.precedes(arrival.mark) != false {
            let later: SavedAccount = try SavedAccount(decoding: arrival.bytes)
            if changed[whole.part(.backup)] == nil, !Self.releases(old, changed) {
                records += try old.chatBackups(inPlaceOf: later)
            }
            (bytes, old) = (arrival.bytes, later)
        }
        guard Self.releases(old, changed) else { return try SavedAccount.adding(records, to: bytes, of: whole) }
        // The mailbox and the registers that are not followed belong to the former holder.
        let kept: [ReplicaRecord] = old.records.map(\.record).filter {
            if case .register(let key, let state) = $0 { Self.follows(state, at: key) } else { false }
        }
        return try SavedAccount.adding(kept + records, to: nil, of: whole)
    }

    /// Whether an account that was read after these changes lacks one of them. One that is gone has no bytes.
    public func isAhead(of bytes: [UInt8], of whole: Address) throws(ByteReaderError) -> Bool {
        let account: SavedAccount = if bytes.isEmpty { SavedAccount(whole) } else { try SavedAccount(decoding: bytes) }
        let mark: HomeMark? = account.homeMark
        return accounts[whole, default: [:]].contains { key, saved in
            let present: RegisterState = account.register(key)
            // A region drops the registers of a user who leaves. An owner that was away may still have older ones.
            if let mark, key != whole.part(.home), mark.stage == .gone || present.accepted == .zero { return false }
            return saved.accepted > present.accepted && saved.value != present.value
        }
    }

    /// Whether the name was released after the account was saved.
    private static func releases(_ account: SavedAccount, _ changed: [Address: RegisterState]) -> Bool {
        guard let (key, mark) = changed.first(where: { $0.key.storedKind == .released }) else { return false }
        let saved: RegisterState = account.register(key)
        return saved.merged(with: mark).value != saved.value
    }
}

extension SavedAccount {
    /// A newer list of chat backups can name files that this region's backup lacks. So the saved list outbids it, if
    /// the present recovery code opens that one.
    fileprivate func chatBackups(inPlaceOf later: SavedAccount) throws(ByteReaderError) -> [ReplicaRecord] {
        let key: Address = whole.part(.backup)
        let (saved, newer): (RegisterState, RegisterState) = (register(key), later.register(key))
        guard !saved.value.isEmpty, !newer.value.isEmpty, let code = try recoveryKey(),
            code == (try later.recoveryKey())
        else { return [] }
        return [.register(key: key, saved.decided(above: newer.promised, by: 1))]
    }

    private func recoveryKey() throws(ByteReaderError) -> [UInt8]? {
        guard let key = whole.publishedKeys else { return nil }
        return try PublishedKeys(stored: register(key).value)?.recoveryCode?.signingKey
    }
}
