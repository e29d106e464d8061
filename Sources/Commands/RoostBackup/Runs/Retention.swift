import RoostCore

/// Decides which backups stay. It counts backups, and weeks and months that have one, so age alone deletes nothing.
public struct Retention: Encodable, Equatable, Sendable {
    /// The numbers that an operator has given. The others stay as they are stored.
    public struct Change: Sendable {
        /// See ``Retention/last``.
        public var last: Int?
        /// See ``Retention/weekly``.
        public var weekly: Int?
        /// See ``Retention/monthly``.
        public var monthly: Int?

        /// Creates a change.
        public init(last: Int? = nil, weekly: Int? = nil, monthly: Int? = nil) {
            (self.last, self.weekly, self.monthly) = (last, weekly, monthly)
        }
    }

    /// What is known of a backup.
    public struct Backup: Sendable {
        /// Its number.
        public let number: Int
        /// `nil` if its index cannot be read.
        public let time: WallTime?
        /// The time of the backup before it, if it says so.
        public var previous: WallTime?
        /// Whether its run could not read everything, or met an open loss.
        public var lacksData: Bool = false
        /// The accounts and files that its run could not read.
        var unsaved: Set<String> = []
        /// Whether one of its files is known to be lost.
        public var isDamaged: Bool = false
        /// Whether its run was told to leave out the files. Without notes, one that has no files counts too.
        public var isWithoutMedia: Bool = false
        /// Whether it has any media file.
        public var hasFiles: Bool = false
        /// Whether it says what it lacks. Release 0.7 writes no notes, and a damaged spare loses them.
        public var hasNotes: Bool = true

        /// Describes a backup without a known fault.
        public init(number: Int, time: WallTime?) {
            (self.number, self.time) = (number, time)
        }

        /// Whether it has no known fault.
        public var isWhole: Bool { time != nil && !lacksData && !isDamaged }
    }

    /// Why a backup stays.
    public enum Reason: String, Encodable, Sendable {
        /// It is among the newest.
        case recent
        /// It is the first of its week.
        case weekly
        /// It is the first of its month.
        case monthly
        /// Each newer one lacks something.
        case lastWhole
        /// It needs another key or release, so it may be a weekly or a monthly one, or the last one with files.
        case unread
        /// Nothing may be deleted now.
        case held
    }

    /// The newest backups that stay.
    public var last: Int
    /// The weeks of which one stays. A week begins on Monday, in UTC.
    public var weekly: Int
    /// The months of which one stays.
    public var monthly: Int

    private static let stepBackMax = TimeSpan.seconds(3600)
    /// Monthly runs are no jump.
    private static let stepMax = TimeSpan.days(40)
    private static let dayMilliseconds: UInt64 = 86_400_000

    /// Creates a rule. The default is that of a new target.
    public init(last: Int = 7, weekly: Int = 0, monthly: Int = 0) {
        (self.last, self.weekly, self.monthly) = (last, weekly, monthly)
    }

    /// The rule with an operator's numbers.
    public func changed(by change: Change) -> Retention {
        Retention(
            last: max(1, change.last ?? last), weekly: change.weekly ?? weekly, monthly: change.monthly ?? monthly)
    }

    /// Whether the clock seems to have jumped between the last two runs. Give the newest first.
    static func hasJumped(_ backups: [Backup]) -> Bool {
        let dated: [Backup] = backups.filter { $0.time != nil }
        let times: [WallTime] = dated.compactMap(\.time)
        // If the backup before the newest is deleted, that step has passed this test, or was forced.
        guard times.count > 1, (dated[0].previous ?? times[1]) == times[1] else { return false }
        // Two long steps in a row are a habit, such as a run in each quarter.
        let before: WallTime? = dated[1].previous ?? times.dropFirst(2).first
        let isUsual: Bool = before.map { times[1].since($0) > stepMax } ?? false
        return times[1].since(times[0]) > stepBackMax || times[0].since(times[1]) > stepMax && !isUsual
    }

    /// The backups that stay, by their numbers. Give the newest first.
    public func staying(of backups: [Backup]) -> [Int: Reason] {
        let dated: [Backup] = backups.filter { $0.time != nil }
        let mayNeedUnread: Bool = weekly + monthly > 0 || dated.allSatisfy { $0.isWithoutMedia || !$0.isWhole }
        let choices: [(Reason, [Backup])] = [
            (.recent, Array(backups.prefix(max(1, last)))),
            (.weekly, Self.firsts(of: dated, count: weekly) { ($0 + 3) / 7 }),
            (.monthly, Self.firsts(of: dated, count: monthly, period: Self.month)),
            (.lastWhole, Self.anchors(of: dated)),
            (.unread, backups.filter { mayNeedUnread && $0.time == nil && !$0.isDamaged }),
        ]
        let pairs: [(Int, Reason)] = choices.flatMap { reason, chosen in chosen.map { ($0.number, reason) } }
        return Dictionary(pairs) { first, _ in first }
    }

    /// The newest backups that have what the others may lack. One may appear several times.
    static func anchors(of backups: [Backup]) -> [Backup] {
        let dated: [Backup] = backups.filter { $0.time != nil }
        // One without notes may only look whole.
        return [dated, dated.filter(\.hasNotes)].flatMap { (some: [Backup]) -> [Backup] in
            // A damaged one still has most of its data.
            let tests: [(Backup) -> Bool] = [{ $0.isWhole }, { !$0.lacksData }]
            let withMedia: [Backup] = some.filter { !$0.isWithoutMedia }
            let ofFiles: [Backup] = (tests + [{ _ in true }]).compactMap { withMedia.first(where: $0) }
            return tests.compactMap { some.first(where: $0) } + ofFiles.filter(\.hasFiles)
                + [some, withMedia].flatMap(lastCopies)
        }
    }

    /// For each account or file that the newest run could not read, the last backup whose run could.
    private static func lastCopies(among backups: [Backup]) -> [Backup] {
        var wanted: Set<String> = backups.first?.unsaved ?? []
        return backups.filter { backup in
            defer { if !backup.isDamaged { wanted.formIntersection(backup.unsaved) } }
            return !wanted.isSubset(of: backup.unsaved)
        }
    }

    /// Of each of the latest periods, the first backup with the fewest faults.
    private static func firsts(of backups: [Backup], count: Int, period: (_ day: UInt64) -> UInt64) -> [Backup] {
        let periods: [UInt64: [Backup]] = Dictionary(grouping: backups) {
            period(($0.time?.milliseconds ?? 0) / dayMilliseconds)
        }
        // By number, so that a period of a wrong clock takes one place, and leaves in its turn.
        return periods.values.sorted { $0[0].number > $1[0].number }.prefix(count).compactMap { all in
            all.last { $0.isWhole && !$0.isWithoutMedia } ?? all.last(where: \.isWhole) ?? all.last
        }
    }

    /// The months since 1970.
    private static func month(of day: UInt64) -> UInt64 {
        var (left, month): (UInt64, UInt64) = (day, 0)
        let lengths: [UInt64] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]
        while true {
            let year: UInt64 = 1970 + month / 12
            let isLeap: Bool = year.isMultiple(of: 4) && (!year.isMultiple(of: 100) || year.isMultiple(of: 400))
            let length: UInt64 = isLeap && month % 12 == 1 ? 29 : lengths[Int(month % 12)]
            if left < length { return month }
            (left, month) = (left - length, month + 1)
        }
    }
}
