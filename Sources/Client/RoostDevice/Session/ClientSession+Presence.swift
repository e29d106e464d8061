import RoostCore
import RoostFrames

extension ClientSession {
    /// The minimum time between two typing notices.
    public static let typingInterval = Limits.typingInterval

    /// Sets the people and groups on the screen. Their state arrives as ``Action/presence(_:_:)`` and
    /// ``Action/groupReceipt(_:_:)``, now and after each reconnect.
    public mutating func watch(_ shown: [Address], into actions: inout [Action]) {
        watched = Array(shown.prefix(Limits.watchedMax))
        if link == .online { sendWatch(into: &actions) }
    }

    func sendWatch(into actions: inout [Action]) {
        actions.append(.write(.watch(watched.map(\.text))))
    }

    /// Repeats the last set after the node refused it because of the rate limit.
    mutating func retryWatch(now: Instant, into actions: inout [Action]) {
        guard let watchRetryAt, now >= watchRetryAt else { return }
        self.watchRetryAt = nil
        sendWatch(into: &actions)
    }

    /// The user is typing or recording. Can be called for every key. Without a connection the notice is dropped.
    public mutating func type(
        to: Address, isRecording: Bool = false, now: Instant, into actions: inout [Action]
    ) {
        guard link == .online else { return }
        if let typed, typed.to == to, now.since(typed.at) < ClientSession.typingInterval { return }
        typed = (to, now)
        actions.append(.write(.typing(to: to.text, isRecording: isRecording)))
    }
}
