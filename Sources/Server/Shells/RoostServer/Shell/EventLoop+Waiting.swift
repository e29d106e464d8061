import NIOCore

extension EventLoop {
    /// Reads a value on this loop. Unlike the future of `submit`, it cannot fail.
    func value<Value: Sendable>(_ read: @escaping @Sendable () -> Value) async -> Value {
        await answer { reply in reply(read()) }
    }

    /// Begins work on this loop, and waits for its reply, which must come exactly once.
    func answer<Answer: Sendable>(
        _ begin: @escaping @Sendable (_ reply: @escaping @Sendable (Answer) -> Void) -> Void
    ) async -> Answer {
        await withCheckedContinuation { waiter in execute { begin { waiter.resume(returning: $0) } } }
    }
}
