import RoostCore
import RoostFrames
import RoostSession
import Testing

/// How a session handles `watch` and `typing`.
@Suite("Watching and typing")
struct WatchingTests {
    private var machine: SessionMachine
    private var now = Instant(nanoseconds: 100_000_000_000)

    init() throws {
        machine = SessionMachine(nodeName: "n1", bearerToken: nil, ownStream: 1, now: now)
        var actions: [SessionAction] = []
        machine.received(.hello(.init(token: "x")), now: now, wallTime: 1, into: &actions)
        machine.authenticated(user: try #require(Address("alice")), device: 1, into: &actions)
    }

    private mutating func say(_ frame: ClientFrame, after milliseconds: UInt64 = 0) -> [SessionAction] {
        now = now + .milliseconds(milliseconds)
        var actions: [SessionAction] = []
        machine.received(frame, now: now, wallTime: 1, into: &actions)
        return actions
    }

    private func code(_ actions: [SessionAction]) -> ErrorCode? {
        guard case .frame(.error(let error)) = actions.first, actions.count == 1 else { return nil }
        return error.code
    }

    @Test
    mutating func `a valid watch set is passed on without duplicates, and an invalid one changes nothing`() throws {
        let bob = try #require(Address("bob"))
        let carol = try #require(Address("carol"))
        #expect(say(.watch(["carol", "bob", "carol"])) == [.watch([carol, bob])])
        let group = try #require(Address("~0123456789abcdef"))
        #expect(say(.watch([group.text, "bob"])) == [.watch([group, bob])])
        #expect(say(.watch([])) == [.watch([])])
        #expect(code(say(.watch((0...Limits.watchedMax).map { "p\($0)" }))) == .tooManyWatched)
        for name in ["Bob", "", "~0123456789abcde", "bob/people", "~0123456789abcdef/order"] {
            #expect(code(say(.watch([name]))) == .badUserName, "\(name)")
        }
    }

    @Test mutating func `too many changes of the screen are refused for a moment`() {
        let answers = (0..<(Int(Limits.watchRate.burst) + 5)).map { _ in say(.watch(["bob"])) }
        #expect(answers.prefix(Int(Limits.watchRate.burst)).allSatisfy { code($0) == nil })
        #expect(answers.dropFirst(Int(Limits.watchRate.burst)).allSatisfy { code($0) == .rateLimited })
        #expect(code(say(.watch(["bob"]), after: 1000)) == nil)
    }

    @Test mutating func `typing is passed on every few seconds per conversation`() throws {
        let bob = try #require(Address("bob"))
        let group = try #require(Address("~0123456789abcdef"))
        #expect(say(.typing(to: "bob", isRecording: false)) == [.typing(to: bob, isRecording: false)])
        #expect(say(.typing(to: "bob", isRecording: false), after: 1000).isEmpty)
        #expect(say(.typing(to: group.text, isRecording: true)) == [.typing(to: group, isRecording: true)])
        // A client that repeats it every three seconds never seems to have paused.
        #expect(say(.typing(to: "bob", isRecording: true), after: 1900) == [.typing(to: bob, isRecording: true)])
        #expect(code(say(.typing(to: "bob/people", isRecording: false))) == .badUserName)
    }

    @Test mutating func `a flood of typing frames is refused with an error`() {
        var answers: [[SessionAction]] = []
        for index in 0..<(Int(Limits.typingRate.burst) + 10) {
            answers.append(say(.typing(to: "p\(index)", isRecording: false)))
        }
        #expect(answers.prefix(Int(Limits.typingRate.burst)).allSatisfy { code($0) == nil && $0.count == 1 })
        #expect(answers.dropFirst(Int(Limits.typingRate.burst)).allSatisfy { code($0) == .rateLimited })
    }
}
