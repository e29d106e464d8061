import Foundation
import RoostCore
import RoostDevice

/// The client's only timer.
struct StepTimer {
    let start = ContinuousClock.now
    var task: Task<Void, Never>?
    var deadline = Instant.distantFuture
    var scrubbedAt = Instant.zero
    /// Merging the search index of a long history takes a while, so it gets at most a tenth of the time.
    var scrubPause = TimeSpan.seconds(0)

    /// The longest time between two steps. Messages disappear and waits end with this precision.
    static let period = TimeSpan.seconds(1)
    /// How long used keys may stay in the write-ahead log.
    static let scrubPeriod = TimeSpan.seconds(60)

    mutating func cancel() {
        task?.cancel()
        deadline = .distantFuture
    }
}

extension RoostClient {
    var now: DeviceMachine.Time {
        DeviceMachine.Time(
            instant: Instant(nanoseconds: UInt64(timer.start.duration(to: .now) / .nanoseconds(1))),
            wallTime: WallTime(clamping: Int64(Date().timeIntervalSince1970 * 1000)))
    }

    func setTimer() {
        let instant = now.instant
        let deadline = min(machine?.nextDeadline ?? .distantFuture, instant + StepTimer.period)
        guard store != nil, deadline < timer.deadline else { return }
        timer.cancel()
        timer.deadline = deadline
        timer.task = Task {
            // A deadline that stays in the past must not make a busy loop.
            if await RoostClient.sleep(max(deadline.since(instant), .milliseconds(5))), !Task.isCancelled { wake() }
        }
    }

    private func wake() {
        timer.deadline = .distantFuture
        do {
            let needsScrub = try step { step in
                machine?.wake(now: now)
                try step.history.removeExpired()
                return try step.history.needsScrub
            }
            try backUpIfDue()
            let begin = now.instant
            guard begin.since(timer.scrubbedAt) >= (needsScrub ? timer.scrubPause : StepTimer.scrubPeriod) else {
                return
            }
            timer.scrubbedAt = begin
            try store?.scrub()
            timer.scrubPause = now.instant.since(begin) * 10
        } catch {
            report(Failure(error))
        }
    }

    /// Returns `false` if the task was cancelled.
    static func sleep(_ span: TimeSpan) async -> Bool {
        do {
            try await Task.sleep(nanoseconds: span.nanoseconds)
            return true
        } catch {
            return false
        }
    }

    // MARK: Waiting

    /// Checks a condition after each step until it holds. `goal` completes the sentence "cannot …".
    func wait(
        to goal: String, timeout: Duration = .seconds(30), until condition: () throws -> Bool
    ) async throws(Failure) {
        let begin = ContinuousClock.now
        while true {
            guard store != nil else { throw .closed }
            if try Failure.converting(condition) { return }
            guard !Task.isCancelled else { throw .cancelled }
            _ = try credentials()
            switch (connection, begin.duration(to: .now) >= timeout) {
            case (.stopped(let reason), _), (.offline(let reason), true):
                throw .unreachable(reason: "cannot \(goal): \(reason)")
            case (_, true): throw .unreachable(reason: "cannot \(goal) in time: try again later")
            case (_, false): await nextChange()
            }
        }
    }

    /// Returns after the next step or event, or when the task is cancelled.
    func nextChange() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { waiters.append($0) }
        } onCancel: {
            Task { await self.wakeWaiters() }
        }
    }

    func wakeWaiters() {
        for waiter in waiters { waiter.resume() }
        waiters = []
    }
}
