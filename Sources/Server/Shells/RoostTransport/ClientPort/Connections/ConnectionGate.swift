import NIOCore
import RoostCore
import RoostServerCore
import Synchronization

/// Enforces the connection limits across all event loops.
///
/// Its lock is taken when a connection opens, requests a resource, logs in and ends, but never for a message.
final class ConnectionGate: Sendable {
    private struct State {
        var table: ConnectionTable
        var lastID: ConnectionTable.ID = 0
        /// Connections that may be closed to make room.
        var channels: [ConnectionTable.ID: any Channel] = [:]

        mutating func take(_ ids: [ConnectionTable.ID]) -> [any Channel] {
            ids.compactMap { channels.removeValue(forKey: $0) }
        }
    }

    private let state: Mutex<State>
    private let onClosed: @Sendable (Int) -> Void

    /// - Parameters:
    ///   - bounds: the connection limits.
    ///   - onClosed: receives the number of connections closed to make room, on any thread.
    init(_ bounds: ConnectionBounds, onClosed: @escaping @Sendable (Int) -> Void) {
        state = Mutex(State(table: ConnectionTable(bounds)))
        self.onClosed = onClosed
    }

    /// Admits a connection. Others may be closed to make room for it.
    func open(_ channel: any Channel, from address: IPAddress?) -> ConnectionPlace {
        let (id, closing) = state.withLock { state in
            state.lastID += 1
            state.channels[state.lastID] = channel
            let closing = state.table.opened(state.lastID, from: address)
            return (state.lastID, state.take(closing))
        }
        close(closing)
        return ConnectionPlace(id: id, gate: self)
    }

    fileprivate func move(_ id: ConnectionTable.ID, to address: IPAddress) {
        let closing = state.withLock { state in
            let closing = state.table.moved(id, to: address)
            return state.take(closing)
        }
        close(closing)
    }

    fileprivate func withTable<Answer: Sendable>(_ body: (inout ConnectionTable) -> Answer) -> Answer {
        state.withLock { body(&$0.table) }
    }

    /// Changes the table, and forgets the channel of a connection that is no longer closed to make room.
    fileprivate func forget(_ id: ConnectionTable.ID, _ change: (inout ConnectionTable) -> Void) {
        // Release channels outside of the lock: a channel may hold the last reference to another place, whose end takes
        // the lock.
        let channel = state.withLock { state in
            change(&state.table)
            return state.channels.removeValue(forKey: id)
        }
        withExtendedLifetime(channel) {}
    }

    private func close(_ channels: [any Channel]) {
        guard !channels.isEmpty else { return }
        onClosed(channels.count)
        for channel in channels { channel.close(promise: nil) }
    }
}

/// A connection's entry among all open ones. Releasing the object frees the entry.
final class ConnectionPlace: Sendable {
    private let id: ConnectionTable.ID
    private let gate: ConnectionGate

    fileprivate init(id: ConnectionTable.ID, gate: ConnectionGate) {
        self.id = id
        self.gate = gate
    }

    deinit {
        gate.forget(id) { [id] in $0.closed(id) }
    }

    /// A proxy has reported the client's address.
    func move(to address: IPAddress) { gate.move(id, to: address) }

    /// The client has sent a request.
    func use() { gate.withTable { $0.used(id) } }

    /// Whether there is room for the client to log in and stay.
    var mayStay: Bool { gate.withTable { $0.mayStay(id) } }

    /// The client has logged in: its connection is no longer closed to make room.
    func logIn() { gate.forget(id) { $0.loggedIn(id) } }
}
