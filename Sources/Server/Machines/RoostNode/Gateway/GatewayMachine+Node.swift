import RoostCore
import RoostFrames
import RoostMessages
import RoostServerCore
import RoostSession

/// The settings and counts of a gateway, and the closing of its sessions.
extension GatewayMachine {
    mutating func limitSends(device: Rate?, account: Rate?, unknownRecipients: Rate?) {
        deviceRate = device
        accountSends = account.map { KeyedBuckets($0) }
        contactLimits.limitUnknownRecipients(to: unknownRecipients)
        watchers.limitGuesses(to: unknownRecipients)
    }

    mutating func setChangeWindows(_ windows: ChangeWindows) { changeWindows = windows }

    mutating func setDeviceIdleDays(_ days: Int) { deviceIdleDays = days }

    mutating func setLoopIdle(_ isIdle: Bool) { receipts.isLoopIdle = isIdle }

    mutating func adopt(_ times: ExpiryTimes, clock: WallTime) { view.clock.adopt(times, clock: clock) }

    var clientCount: Int { sessions.count }

    func count(into counts: inout ShardMachine.Counts) {
        (counts.sessions, counts.homeSearches) = (sessions.count, registers.searchCount)
        (counts.operations, counts.forgottenReceipts) = (calls.count + registers.count, receipts.forgottenCount)
    }

    /// Closes all sessions because the node is stopping, each with its own random reconnect delay.
    mutating func drain(reason: String, spreadMilliseconds: UInt32, now: Instant, into actions: inout [ShardAction]) {
        dismiss(sessions.keys, saying: (reason, spreadMilliseconds), now: now, into: &actions)
    }

    /// Closes all sessions because the node cannot reach the cluster. Sessions that begin meanwhile need another call.
    mutating func expelAll(now: Instant, into actions: inout [ShardAction]) {
        if dismissals.isEmpty { dismiss(sessions.keys, saying: nil, now: now, into: &actions) }
    }

    /// Begins to close these sessions: with `bye`, or else with an error.
    mutating func dismiss(
        _ tokens: [GatewayToken], saying farewell: (reason: String, spreadMilliseconds: UInt32)?, now: Instant,
        into actions: inout [ShardAction]
    ) {
        self.farewell = farewell
        dismissals.begin(tokens, now: now)
        dismiss(now: now, into: &actions)
    }

    /// Closes the next portion of the sessions that the node sends away, if it is due.
    mutating func dismiss(now: Instant, into actions: inout [ShardAction]) {
        for token in dismissals.take(now: now) {
            if let farewell {
                sayBye(to: token, farewell, now: now, into: &actions)
            } else {
                let error = ErrorFrame(.unavailable, "this node cannot reach the cluster: connect to another node")
                expel(token, error, now: now, into: &actions)
            }
        }
    }

    /// Closes up to `count` sessions for a drain, and returns how many. The drain's pace spreads the clients, so they
    /// hardly need to wait.
    mutating func sendAway(_ count: Int, now: Instant, into actions: inout [ShardAction]) -> Int {
        var tokens: [GatewayToken] = []
        for index in sessions.values.indices {
            guard tokens.count < count else { break }
            if !sessions.values[index].machine.isOver { tokens.append(sessions.keys[index]) }
        }
        for token in tokens { sayBye(to: token, ("this node is being drained", 100), now: now, into: &actions) }
        return tokens.count
    }

    private mutating func sayBye(
        to token: GatewayToken, _ farewell: (reason: String, spreadMilliseconds: UInt32), now: Instant,
        into actions: inout [ShardAction]
    ) {
        receipts.reportAll(of: token, &sessions, &view, into: &actions)
        let pause = UInt32(random.below(Int(farewell.spreadMilliseconds) + 1))
        step(token, now: now, into: &actions) { machine, output in
            machine.drain(reason: farewell.reason, reconnectAfterMilliseconds: pause, into: &output)
        }
    }
}
