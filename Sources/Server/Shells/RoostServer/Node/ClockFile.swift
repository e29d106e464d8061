import Foundation
import Logging
import RoostCore
import RoostNode
import RoostOverview
import RoostStorage
import RoostTransport

/// The control file `clock`, in which the `ExpiryClock` outlasts a restart.
final class ClockFile: @unchecked Sendable {
    // `@unchecked`: the variables are only accessed on `disk`.

    private static let name: String = "clock"
    /// Far below `TrustedTime.jumpMin`, so that a crash does not look like a jump.
    private static let interval = TimeSpan.seconds(600)
    /// A crash prolongs the wait after a jump by this much.
    private static let intervalInDoubt = TimeSpan.seconds(60)

    private let directory: DataDirectory
    private let logger: Logger
    private let disk = DispatchQueue(label: "roost.clock")
    private var nextWrite = Instant.zero
    private var isInDoubt: Bool = false
    private var isClosed: Bool = false

    /// Sets the `ExpiryClock`. It writes nothing, because the start may still be refused.
    init(directory: DataDirectory, wait: TimeSpan, logger: Logger) {
        (self.directory, self.logger) = (directory, logger)
        var memory: ExpiryTimes.Memory?
        do {
            memory = try directory.read(Self.name).map {
                try JSONDecoder().decode(ExpiryTimes.Memory.self, from: Data($0))
            }
        } catch {
            logger.warning("cannot read the last known time: believing the clock", metadata: ["error": "\(error)"])
        }
        ExpiryClock.begin(from: memory, wait: wait)
    }

    /// The jump that delays deletions, if there is one.
    static var jump: NodeFigures.ClockJump? {
        let (clock, believed, times): (WallTime, WallTime, ExpiryTimes) = ExpiryClock.read()
        return times.data.waitLeft.map {
            NodeFigures.ClockJump(
                aheadMs: clock.milliseconds - believed.milliseconds, waitLeftMs: $0.nanoseconds / 1_000_000)
        }
    }

    /// Writes the file now, and keeps it current until ``close()``.
    func begin() { disk.sync { tick() } }

    func close() {
        disk.sync {
            isClosed = true
            write()
        }
    }

    private func tick() {
        guard !isClosed else { return }
        let jump: NodeFigures.ClockJump? = Self.jump
        if isInDoubt != (jump != nil) {
            (isInDoubt, nextWrite) = (jump != nil, .zero)
            log(jump)
        }
        if Clock.now >= nextWrite { write() }
        disk.asyncAfter(deadline: .now() + 1) { self.tick() }
    }

    private func log(_ jump: NodeFigures.ClockJump?) {
        guard let jump else { return logger.notice("the node believes its clock again: expired data is deleted") }
        logger.warning(
            "the clock has jumped ahead, or the node was stopped for long: deletions wait, so check the clock",
            metadata: [
                "jump": "\(Words.span(seconds: Double(jump.aheadMs) / 1000))",
                "wait": "\(Words.span(seconds: Double(jump.waitLeftMs) / 1000))",
            ])
    }

    private func write() {
        nextWrite = Clock.now + (isInDoubt ? Self.intervalInDoubt : Self.interval)
        do {
            try directory.write(Self.name, Array(try JSONEncoder().encode(ExpiryClock.read().times.memory)))
        } catch {
            logger.warning("cannot store the last known time: trying again later", metadata: ["error": "\(error)"])
        }
    }
}
