import Foundation
import Logging
import NIOCore
import NIOPosix
import RoostTransport
import Synchronization

/// Reports a node's health to systemd, or to another supervisor that sets `NOTIFY_SOCKET`.
final class SupervisorNotifier: Sendable {
    private struct State {
        var machine: SupervisorMachine
        var repeated = RepeatedMessageFilter()
    }

    private static let environment: [String: String] = ProcessInfo.processInfo.environment
    private static let intervalMin = TimeAmount.milliseconds(10)
    private static let intervalMax = TimeAmount.seconds(1)

    private let socket: NotifySocket
    private let health: NodeHealth
    private let logger: Logger
    private let state: Mutex<State>

    /// Reports until the process ends. Does nothing without a supervisor.
    static func start(health: NodeHealth, logger: Logger) {
        guard let name = environment["NOTIFY_SOCKET"], !name.isEmpty else { return }
        let socket: NotifySocket
        do {
            socket = try NotifySocket(to: name)
        } catch {
            return warn(of: error, logger)
        }
        let watchdog = watchdogMicroseconds
        let notifier = SupervisorNotifier(socket: socket, hasWatchdog: watchdog != nil, health: health, logger: logger)
        health.observe { [weak notifier] in notifier?.report() }
        notifier.report()
        let interval = watchdog.map { min(max(TimeAmount.microseconds($0 / 4), intervalMin), intervalMax) }
        // This loop is not one of the watched ones, so it can report that they are stuck.
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        loop.scheduleRepeatedTask(initialDelay: .zero, delay: interval ?? intervalMax) { _ in notifier.report() }
    }

    private init(socket: NotifySocket, hasWatchdog: Bool, health: NodeHealth, logger: Logger) {
        self.socket = socket
        self.health = health
        self.logger = logger
        state = Mutex(State(machine: SupervisorMachine(hasWatchdog: hasWatchdog)))
    }

    /// The supervisor's timeout for heartbeats; `nil` if it expects none from this process.
    private static var watchdogMicroseconds: Int64? {
        if let process = environment["WATCHDOG_PID"], process != "\(getpid())" { return nil }
        guard let text = environment["WATCHDOG_USEC"], let timeout = Int64(text), timeout > 0 else { return nil }
        return timeout
    }

    private static func warn(of error: any Error, _ logger: Logger) {
        logger.warning("cannot notify the supervisor: check NOTIFY_SOCKET", metadata: ["error": "\(error)"])
    }

    private func report() {
        state.withLock { state in
            var machine = state.machine
            let lines = machine.lines(for: health.condition)
            guard !lines.isEmpty else { return }
            do {
                try socket.send(lines.joined(separator: "\n"))
                // After a failure the machine stays as it was, so the next report repeats the news.
                state.machine = machine
            } catch {
                if state.repeated.shouldLog("\(error)", now: .now) { SupervisorNotifier.warn(of: error, logger) }
            }
        }
    }
}
