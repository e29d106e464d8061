import GRDB
import RoostCore

/// A group's ticks speak of its present members, and a former one cannot report what it lacks. So a line warns of that.
enum FormerReaders {
    private typealias Message = RoostClient.Message

    /// One line covers all messages above it, whoever goes later. The echo of a message can come before its `sent`.
    static func follow(_ change: RoostClient.GroupChange, in group: String, of history: History) throws {
        let names: [String] = [change.by] + (change.members ?? [])
        guard !change.ousts(history.user), let name = names.first(where: change.ousts), let reader = UserName(name)
        else { return }
        let undelivered: String = """
            SELECT max(id) FROM message WHERE conversation = ?1 AND status IS NOT NULL
            AND (status = ?2 AND hash IS NOT NULL OR status < ?2 AND number IS NOT NULL OR loss IS NOT NULL)
            """
        guard let latest = try history.numbers(undelivered, [group, Resends.sent]).first else { return }
        let lines: String = "SELECT id FROM message WHERE conversation = ? AND id > ? AND note = ? LIMIT 1"
        guard try history.numbers(lines, [group, latest, Message.Note.readerLeft.rawValue]).isEmpty else { return }
        try history.addLine(.unknown, note: .readerLeft, in: group, by: reader.text)
    }
}
