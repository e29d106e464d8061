/// The time after which a wait counts as a hang. It says nothing about speed: the machine may be busy with other work.
package let hangSeconds: Double = 120

/// Checks the condition repeatedly until it is true. Throws if that takes too long.
///
/// The pauses grow with the wait, because a check may start a process.
package func wait(
    for what: @autoclosure () -> String, seconds: Double = hangSeconds, isolation: isolated (any Actor)? = #isolation,
    until condition: () async throws -> Bool
) async throws {
    let start: ContinuousClock.Instant = .now
    while try await !condition() {
        let waited: Duration = start.duration(to: .now)
        guard waited < .seconds(seconds) else { throw NemesisError.timedOut(what: what(), seconds: seconds) }
        try await Task.sleep(for: min(max(waited / 10, .milliseconds(5)), .milliseconds(250)))
    }
}
