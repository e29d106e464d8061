import Foundation

/// The `event` of a backup's record, unless it is a change of a group. The names are those of the browser client.
struct BackupLine: Codable {
    typealias Message = RoostClient.Message

    let event: String
    var members: [String]?
    var count: UInt64?
    var lifetimeS: UInt32?
    var hasGoneBack: Bool?

    private static let notes: [String: Message.Note] = [
        "newIdentity": .newIdentity, "devicesReplaced": .devicesReplaced, "restored": .groupRestored,
        "readerLeft": .readerLeft, "backupOlder": .backupOlder, "changeLost": .changeLost,
        "devicesOffered": .devicesOffered, "chainsDiffer": .chainsDiffer, "membersDiffer": .membersDiffer,
        "eraseAsked": .eraseAsked, "unchanged": .changeRefused, "notSentAgain": .notSentAgain, "blocked": .blocked,
        "groupGone": .groupGone,
    ]
    /// The history has a line for each of the `members`, with that member as its author.
    private static let notesOfMembers: [String: Message.Note] = [
        "returned": .memberReturned, "missing": .memberMissing, "strangers": .stranger,
    ]

    /// The event of an entry without a text; `nil` if it stays out.
    static func json(of body: Message.Body, note: Message.Note?, author: String) throws -> Data? {
        if case .groupChanged(let change) = body { return try History.json(change) }
        let ofMember: String? = notesOfMembers.first { $0.value == note }?.key
        let named: String? = ofMember ?? notes.first { $0.value == note }?.key
        let line: BackupLine? =
            switch body {
            case .missing where note == .expired: BackupLine(event: "expired")
            case .missing(let count): BackupLine(event: "lost", count: count)
            case .lifetimeChanged(let seconds): BackupLine(event: "lifetime", lifetimeS: seconds)
            case .deleted where note == .deletedByAdmin: BackupLine(event: "deletedByAdmin")
            case .erased: BackupLine(event: "erased")
            case .unreadable: BackupLine(event: "unreadable")
            case .unknown where note == .identityWentBack: BackupLine(event: "newIdentity", hasGoneBack: true)
            default: named.map { BackupLine(event: $0, members: ofMember == nil ? nil : [author]) }
            }
        return try line.map { try History.json($0) }
    }

    /// What a record adds to the history.
    struct Entry {
        let body: Message.Body
        var note: Message.Note?
        /// If it is not that of the record.
        var author: String?
        var lifetime: UInt32 = 0
    }

    static func entries(of json: Data) -> [Entry] {
        do {
            return try JSONDecoder().decode(BackupLine.self, from: json).entries
                ?? [Entry(body: .groupChanged(JSONDecoder().decode(RoostClient.GroupChange.self, from: json)))]
        } catch {
            return []  // Other apps have further events.
        }
    }

    private var entries: [Entry]? {
        if let note = BackupLine.notesOfMembers[event] {
            return members?.map { Entry(body: .unknown, note: note, author: $0) }
        }
        return switch event {
        case "expired": [Entry(body: .missing(count: 1), note: .expired)]
        case "lost": [Entry(body: .missing(count: count ?? 1))]
        case "lifetime": [Entry(body: .lifetimeChanged(seconds: lifetimeS ?? 0))]
        case "newIdentity" where hasGoneBack == true: [Entry(body: .unknown, note: .identityWentBack)]
        case "deletedByAdmin": [Entry(body: .deleted, note: .deletedByAdmin)]
        case "erased": [Entry(body: .erased)]
        case "unreadable": [Entry(body: .unreadable)]
        case "undelivered": [Entry(body: .deleted, lifetime: lifetimeS ?? 1)]
        default: BackupLine.notes[event].map { [Entry(body: .unknown, note: $0)] }
        }
    }
}

/// Warnings that are lines in the browser client. Only its backups bring them here.
extension RoostClient.Message.Note {
    static let devicesOffered: Self = Self(rawValue: "devicesOffered")
    static let chainsDiffer: Self = Self(rawValue: "chainsDiffer")
    static let membersDiffer: Self = Self(rawValue: "membersDiffer")
    static let stranger: Self = Self(rawValue: "stranger")
    static let identityWentBack: Self = Self(rawValue: "identityWentBack")
    static let eraseAsked: Self = Self(rawValue: "eraseAsked")
    static let changeRefused: Self = Self(rawValue: "changeRefused")
}
