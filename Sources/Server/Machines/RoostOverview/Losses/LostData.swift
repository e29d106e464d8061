import RoostCore

/// What a loss has taken, as far as that is known. Adding the same report twice changes nothing.
package struct LostData: Codable, Equatable, Sendable {
    /// Waiting messages of one sender for one recipient.
    package struct Messages: Codable, Equatable, Sendable {
        package let sender: String
        package let recipient: String
        /// A lower bound.
        package let count: UInt64

        package init(sender: String, recipient: String, count: UInt64) {
            (self.sender, self.recipient, self.count) = (sender, recipient, count)
        }
    }

    /// With these limits, a loss fits into one question between nodes.
    private static let accountsMax: Int = 1000
    private static let listMax: Int = 300
    /// Each slot of a cluster reports by itself, and all writes wait while the record changes. So further slots add
    /// nothing.
    private static let slotsMax: Int = 64

    /// The addresses of lost records: users, groups, their parts, and claims.
    package var accounts: [String] = []
    package var messages: [Messages] = []
    /// Slots in which anything may be gone.
    package var unknownSlots: [UInt16] = []
    package var files: [String] = []
    /// Whether more is lost than the lists can hold.
    package var isCut: Bool = false
    /// Whether an account may be lost to which no list points.
    package var holdsAllNames: Bool = false

    package init() {}

    /// Adds one report. A node repeats reports after a crash, so counts of different reports are not summed.
    package mutating func add(_ report: LostData) {
        let allAccounts: [String] = Set(accounts + report.accounts).sorted()
        let allSlots: [UInt16] = unknownSlots + Set(report.unknownSlots).subtracting(unknownSlots).sorted()
        let allFiles: [String] = Set(files + report.files).sorted()
        let allMessages: [Messages] = counts.merging(report.counts, uniquingKeysWith: max)
            .map { Messages(sender: $0.key[0], recipient: $0.key[1], count: $0.value) }
            .sorted { ($0.recipient, $0.sender) < ($1.recipient, $1.sender) }
        let lacksNames: Bool = allAccounts.count > Self.accountsMax || allSlots.count > Self.slotsMax
        holdsAllNames = holdsAllNames || report.holdsAllNames || lacksNames
        isCut = isCut || lacksNames || max(allFiles.count, allMessages.count) > Self.listMax
        (accounts, unknownSlots) = (
            Array(allAccounts.prefix(Self.accountsMax)), allSlots.prefix(Self.slotsMax).sorted()
        )
        (files, messages) = (Array(allFiles.prefix(Self.listMax)), Array(allMessages.prefix(Self.listMax)))
    }

    private var counts: [[String]: UInt64] {
        Dictionary(messages.map { ([$0.sender, $0.recipient], min($0.count, 1 << 40)) }, uniquingKeysWith: +)
    }

    /// Whether a free name may have belonged to a lost account.
    package func holds(_ name: UserName, in slot: Slot) -> Bool {
        holdsAllNames || unknownSlots.contains(slot.index) || holders.contains(name.text)
    }

    /// Whether an operator's decision may be gone, such as a disabled account.
    package var mayUndoChanges: Bool { holdsAllNames || !unknownSlots.isEmpty || !accounts.isEmpty }

    /// The users and groups that it is known to concern.
    package var names: [String] {
        holders.union(messages.flatMap { [$0.sender, $0.recipient] }).sorted()
    }

    private var holders: Set<String> {
        Set(accounts.compactMap { Address($0)?.whole }.filter { $0.kind != .claim }.map(\.text))
    }

    /// Like `1 account and at least 3 messages`. It names nobody.
    package var summary: String {
        let kinds: [Address.Kind?] = accounts.map { Address($0)?.kind }
        let (users, groups): (Int, Int) = (kinds.count { $0 == .user }, kinds.count { $0 == .group })
        let parts: [(before: String, count: Int, noun: String)] = [
            ("", users, "account"), ("", groups, "group"), ("", kinds.count - users - groups, "other record"),
            ("at least ", Int(counts.values.reduce(0, +)), "message"), ("", files.count, "file"),
            ("unknown data in ", unknownSlots.count, "slot"),
        ]
        let known: [String] = parts.filter { $0.count > 0 }.map { $0.before + Words.count($0.count, $0.noun) }
        let rest: [String] = isCut ? ["more"] : holdsAllNames && unknownSlots.isEmpty ? ["unknown data"] : []
        return known.isEmpty ? "unknown data" : Words.list(known + rest)
    }
}
