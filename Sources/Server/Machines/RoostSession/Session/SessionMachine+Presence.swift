import OrderedCollections
import RoostCore
import RoostFrames
import RoostServerCore

extension SessionMachine {
    /// The minimum time between typing notices in one conversation. It is a little shorter than the 3 s after which
    /// clients repeat them: a repeat that arrives slightly early must not be dropped, which would look like a pause.
    static let typingPause = TimeSpan.milliseconds(2500)

    static func rateLimited(_ frame: String, _ wait: TimeSpan, to name: String = "") -> ErrorFrame {
        .rateLimited(for: wait, to: name) { "too many \(frame) frames: wait \($0) ms" }
    }

    mutating func receivedWatch(_ names: [String], now: Instant, into actions: inout [SessionAction]) {
        if let wait = watchBucket.take(Limits.watchRate, now: now) {
            return refuse(SessionMachine.rateLimited("watch", wait), into: &actions)
        }
        guard names.count <= Limits.watchedMax else {
            let text = "\(names.count) people and groups: the limit is \(Limits.watchedMax)"
            return refuse(.init(.tooManyWatched, text), into: &actions)
        }
        var users: OrderedSet<Address> = []
        for name in names {
            guard let user = Address(name), user.kind == .user || user.kind == .group else {
                return refuse(.init(.badUserName, Self.nameRule, to: name), into: &actions)
            }
            users.append(user)
        }
        actions.append(.watch(Array(users)))
    }

    mutating func receivedTyping(
        to name: String, isRecording: Bool, now: Instant, into actions: inout [SessionAction]
    ) {
        if let wait = typingBucket.take(Limits.typingRate, now: now) {
            return refuse(SessionMachine.rateLimited("typing", wait, to: name), into: &actions)
        }
        guard let to = Address(name), to.kind == .user || to.kind == .group else {
            return refuse(.init(.badUserName, Self.nameRule, to: name), into: &actions)
        }
        lastTypingAt.removeAll { now.since($0.value) >= SessionMachine.typingPause }
        guard lastTypingAt[to] == nil, lastTypingAt.count < Limits.typingConversationsMax else { return }
        lastTypingAt[to] = now
        actions.append(.typing(to: to, isRecording: isRecording))
    }
}
