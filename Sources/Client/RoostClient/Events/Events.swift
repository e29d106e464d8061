import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    /// The sequence of a client's events. It ends when the client is closed or the reading task is cancelled.
    public struct Events: AsyncSequence, AsyncIteratorProtocol, Sendable {
        let client: RoostClient
        var position: Int?

        /// Begins a loop.
        public func makeAsyncIterator() -> Events { self }

        /// Waits for the next event.
        public mutating func next() async -> Event? {
            await client.event(at: &position)
        }
    }

    /// Messages, ticks, typing, presence, notices and changes of the connection.
    ///
    /// A loop begins with the first event that no loop has seen. Loops that run at the same time each get every event.
    /// One that falls behind by 4,096 events gets ``Event/overflow``.
    public nonisolated var events: Events { Events(client: self) }

    func emit(_ event: Event) {
        eventLog.append(event)
        wakeWaiters()
    }

    private func event(at position: inout Int?) async -> Event? {
        while !Task.isCancelled {
            if let event = eventLog.next(at: &position) { return event }
            guard store != nil else { break }
            await nextChange()
        }
        return nil
    }

    /// The notices that the person has not dismissed, oldest first. Show them at the start: events are not stored.
    public func notices() throws(Failure) -> [Notice] {
        try read { try $0.notices() }.filter { questions.show($0, machine?.encryption) }
    }

    /// The person has seen a notice.
    public func dismiss(_ notice: Notice) throws(Failure) {
        try read { try $0.dismiss(notice) }
    }
}
