import RoostCore

/// The unread count: the numbers above the person's seen position, except for messages that are not shown or that the
/// person wrote. These exceptions are only in memory, because the log does not keep delivered messages. After a
/// restart, the other owners still know the earlier ones.
extension Mailbox {
    /// Excludes a message from the unread count.
    public mutating func doNotCount(_ key: StreamKey, number: StreamNumber) {
        guard let run = NumberRuns.Run(from: number, upTo: number) else { return }
        modifyStream(key) { stream in
            guard number > stream.seenUpTo else { return }
            stream.uncounted.remove(upTo: stream.seenUpTo)
            stream.uncounted.insert(run)
        }
    }
}
