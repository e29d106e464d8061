import RoostBackup
import RoostOperator

/// One backup, as the commands print it.
struct BackupReport: Encodable {
    let number: Int
    /// RFC 3339, in UTC.
    let time: String
    let cluster: String
    let key: String?
    let users: Int
    let groups: Int
    let messages: Int
    let files: Int
    let bytes: Int
    let writtenBytes: Int
    /// `nil` if the backup does not say.
    var lacks: BackupGaps?
    let isWithoutMedia: Bool?
    let hadOpenLoss: Bool?
    /// In the first backup after a setback: the last one before it, and some users that have gone back.
    let numberBeforeLoss: Int?
    let goneBack: [String]?
    /// In a list and after a run: whether a file of it is known to be lost.
    var isDamaged: Bool?
    /// These only after a restore.
    var filesWithoutRecord: [String]?
    var lastWholeNumber: Int?
    var otherNumbers: [Int]?
    var changesUntil: String?
    var isClosed: Bool?
    var movers: [String]?
    var missingMovers: [String]?
    /// These only after a run.
    var pruned: PruneReport?
    var recheckedBytes: Int?
    var isOnNodeDisk: Bool?
    var hasBegunAnew: Bool?
    var warnings: [String]?

    init(_ index: BackupIndex, counts: BackupCounts? = nil) {
        number = index.number
        time = index.time.utcText
        cluster = "\(index.facts.origin)"
        key = index.keyID.map { "\($0)" }
        (bytes, writtenBytes) = (index.bytes, index.writtenBytes)
        (isWithoutMedia, hadOpenLoss) = (index.notes?.isWithoutMedia, index.notes.map { $0.lost != nil })
        lacks = index.notes?.lacks
        (numberBeforeLoss, goneBack) = (index.newSetback?.before, index.newSetback?.names)
        let counts: BackupCounts = counts ?? index.counts
        (users, groups, messages, files) = (counts.users, counts.groups, counts.messages, counts.files)
    }

    /// What a reader of its counts must know as well.
    var reservations: [String] {
        let parts: [String?] = [
            lacks.flatMap { $0.isEmpty ? nil : "lacks \($0.summary) that its run could not read" },
            hadOpenLoss == true ? "was made during an open loss, and may lack data" : nil,
            numberBeforeLoss.map { "may lack what backup \($0) and its changes have\(Self.examples(goneBack ?? []))" },
            isWithoutMedia == true ? "was made without media" : nil,
            isDamaged == true ? "needs a file that is damaged or missing: see roost backup verify" : nil,
            lacks == nil ? "does not say whether its run could read everything" : nil,
        ]
        return parts.compactMap { $0 }.map { "Backup \(number) \($0)." }
    }

    /// The end of a sentence about lost changes.
    static func examples(_ names: [String]) -> String {
        names.isEmpty ? "" : ". At least these had gone back: \(names.joined(separator: ", "))"
    }

    var shownTime: String { "\(time.prefix(10)) \(time.dropFirst(11).dropLast()) UTC" }

    var contents: String {
        let counts: [(Int, String)] = [
            (users, "user"), (groups, "group"), (messages, "waiting message"), (files, "file"),
        ]
        return counts.map { "\($0) \($1)\($0 == 1 ? "" : "s")" }.joined(separator: ", ")
    }
}

/// The backups of a target, the oldest first.
struct BackupListing: Encodable {
    struct Fault: Encodable {
        let number: Int
        let file: String
        let text: String
    }

    var backups: [BackupReport] = []
    private(set) var faults: [Fault] = []
    /// The time up to which the changes after the newest or the chosen backup are saved.
    private(set) var changesUntil: String?
    private var changesAfter: Int?

    mutating func add(_ replay: ChangeReplay, after index: BackupIndex) {
        (changesUntil, changesAfter) = (replay.savedAt?.utcText, replay.savedAt.map { _ in index.number })
        if let fault = replay.fault { add(fault, of: index.number) }
    }

    mutating func add(_ file: UnusableFile, of number: Int) {
        faults.append(Fault(number: number, file: file.path, text: "\(file)"))
    }

    var table: String {
        let rows: [[String]] = backups.map { backup in
            [
                "\(backup.number)", backup.shownTime, "\(backup.users)", "\(backup.groups)", "\(backup.messages)",
                "\(backup.files)", ByteCount.text(backup.bytes), ByteCount.text(backup.writtenBytes),
                backup.key ?? "none",
            ]
        }
        let headings: [String] = ["NUMBER", "TIME", "USERS", "GROUPS", "MESSAGES", "FILES", "SIZE", "WRITTEN", "KEY"]
        guard !rows.isEmpty else { return "" }
        var lines: [String] = TextTable(headings, rows).lines + backups.flatMap(\.reservations)
        if let changesUntil, let changesAfter {
            lines.append("After backup \(changesAfter), the changes of accounts are saved up to \(changesUntil).")
        }
        return lines.joined(separator: "\n")
    }

    /// Names each unusable file once, and then fails.
    func requireNoFault(advice: [String] = []) throws {
        guard !faults.isEmpty else { return }
        for (text, same) in Dictionary(grouping: faults, by: \.text).sorted(by: { $0.key < $1.key }) {
            Output.warning(
                "Error: \(text) Backups that need it: \(same.map { "\($0.number)" }.joined(separator: ", "))")
        }
        if faults.contains(where: { $0.file.hasSuffix(".head") }) {
            Output.warning(
                "A restore with --partial takes the pieces up to the first unusable one. "
                    + "Only roost backup --follow writes a new head. "
                    + "If the cluster is whole and you follow no more, delete changes-*, and make a backup.")
        } else if faults.contains(where: { $0.file.hasSuffix(".piece") }) {
            Output.warning(
                "A restore with --partial takes the changes before that file. A new backup needs no earlier ones.")
        }
        for line in advice { Output.warning(line) }
        throw BackupDisplay.unusable
    }
}
