import Foundation
import Logging
import RoostCore
import RoostMessages
import RoostOverview
import RoostStorage
import RoostTransport
import Synchronization

/// The control file `clock`, in which the `ExpiryClock` outlasts a restart.
final class ClockFile: @unchecked Sendable {
    // `@unchecked`: the variables are only accessed on `disk`.

    /// One JSON object with the fields of both.
    private struct Content: Codable {
        private enum Key: CodingKey {
            case wasJumpSeen
        }

        let times: ExpiryTimes.Memory
        let wasJumpSeen: Bool

        init(times: ExpiryTimes.Memory, wasJumpSeen: Bool) {
            (self.times, self.wasJumpSeen) = (times, wasJumpSeen)
        }

        init(from decoder: any Decoder) throws {
            times = try ExpiryTimes.Memory(from: decoder)
            wasJumpSeen =
                try decoder.container(keyedBy: Key.self).decodeIfPresent(Bool.self, forKey: .wasJumpSeen) == true
        }

        func encode(to encoder: any Encoder) throws {
            try times.encode(to: encoder)
            var container: KeyedEncodingContainer<Key> = encoder.container(keyedBy: Key.self)
            try container.encode(wasJumpSeen, forKey: .wasJumpSeen)
        }
    }

    private static let name: String = "clock"
    /// Whether the clock has jumped while a process ran, since the `ExpiryClock` last believed it.
    private static let wasJumpSeen = Atomic<Bool>(false)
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
    /// How far the clock was ahead of the believed time at the last look.
    private var aheadMs: UInt64 = 0

    /// Sets the `ExpiryClock`. It writes nothing, because the start may still be refused.
    init(directory: DataDirectory, wait: TimeSpan, logger: Logger) {
        (self.directory, self.logger) = (directory, logger)
        var content: Content?
        do {
            content = try directory.read(Self.name).map { try JSONDecoder().decode(Content.self, from: Data($0)) }
        } catch {
            logger.warning("cannot read the last known time: believing the clock", metadata: ["error": "\(error)"])
        }
        ExpiryClock.begin(from: content?.times, wait: wait)
        Self.wasJumpSeen.store(content?.wasJumpSeen == true, ordering: .relaxed)
        aheadMs = Self.jump?.aheadMs ?? 0
    }

    /// The jump that delays deletions, if there is one.
    static var jump: NodeFigures.ClockJump? {
        let (clock, believed, times): (WallTime, WallTime, ExpiryTimes) = ExpiryClock.read()
        return times.data.waitLeft.map {
            NodeFigures.ClockJump(
                aheadMs: clock.milliseconds - believed.milliseconds, waitLeftMs: $0.nanoseconds / 1_000_000,
                wasSeen: wasJumpSeen.load(ordering: .relaxed))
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
        let beforeMs: UInt64 = exchange(&aheadMs, with: jump?.aheadMs ?? 0)
        if aheadMs > beforeMs + TrustedTime.jumpMin.nanoseconds / 1_000_000 {
            Self.wasJumpSeen.store(true, ordering: .relaxed)
            nextWrite = .zero
        } else if jump == nil {
            Self.wasJumpSeen.store(false, ordering: .relaxed)
        }
        if isInDoubt != (jump != nil) {
            (isInDoubt, nextWrite) = (jump != nil, .zero)
            log(jump)
        }
        if Instant.now >= nextWrite { write() }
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
        nextWrite = Instant.now + (isInDoubt ? Self.intervalInDoubt : Self.interval)
        do {
            let content = Content(
                times: ExpiryClock.read().times.memory, wasJumpSeen: Self.wasJumpSeen.load(ordering: .relaxed))
            try directory.write(Self.name, Array(try JSONEncoder().encode(content)))
        } catch {
            logger.warning("cannot store the last known time: trying again later", metadata: ["error": "\(error)"])
        }
    }
}
