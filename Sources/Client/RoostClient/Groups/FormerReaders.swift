import RoostCore

/// A group's ticks speak of its present members, and a former one cannot report what it lacks. So a line warns of that.
enum FormerReaders {
    /// The echo of a message can come before its `sent`.
    static func follow(_ change: RoostClient.GroupChange, in group: String, of history: History) throws {
        let names: [String] = [change.by] + (change.members ?? [])
        guard !change.ousts(history.user), let name = names.first(where: change.ousts), let reader = UserName(name)
        else { return }
        let isUndelivered: String = """
            status = \(Resends.sent) AND hash IS NOT NULL OR status < \(Resends.sent) AND number IS NOT NULL
            OR loss IS NOT NULL
            """
        try history.warn(.readerLeft, ofOwn: isUndelivered, in: group, by: reader.text)
    }
}
