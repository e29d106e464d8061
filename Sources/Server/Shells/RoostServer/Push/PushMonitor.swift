import Logging
import Metrics
import RoostCore
import RoostPush
import RoostPushSender

/// Shows operators how pushes end, in metrics and in the log.
struct PushMonitor {
    private static let expired = "expired"

    private let logger: Logger
    private let hasContact: Bool
    private let users = Gauge(label: "roost_push_users")
    private var counters: [PushService: [String: Counter]] = [:]
    private var filter = RepeatedMessageFilter()

    init(_ configuration: PushSender.Configuration, logger: Logger) {
        self.logger = logger
        hasContact = configuration.contact != nil
        for service in configuration.services {
            for outcome in PushOutcome.allCases.map(\.rawValue) + [PushMonitor.expired] {
                counters[service, default: [:]][outcome] = Counter(
                    label: "roost_pushes_total", dimensions: [("service", service.rawValue), ("outcome", outcome)])
            }
        }
    }

    func record(users count: Int) {
        users.record(count)
    }

    mutating func finished(_ push: Push, _ failure: PushFailure?) {
        counters[push.service]?[(failure?.outcome ?? .accepted).rawValue]?.increment()
        guard let failure, failure.outcome != .gone else { return }
        var text = "a push was not accepted: \(failure)"
        if failure.outcome == .blocked {
            text += ". If the server is yours, add it to --\(push.service == .webhook ? "webhook" : "push")-private"
        } else if !hasContact, push.server.hasSuffix(".push.apple.com") {
            text += ". Apple requires --push-contact"
        }
        warn(text, of: push, outcome: failure.outcome.rawValue)
    }

    mutating func expired(_ push: Push) {
        counters[push.service]?[PushMonitor.expired]?.increment()
        warn("gave up a push, because all attempts have failed", of: push, outcome: PushMonitor.expired)
    }

    /// Strangers choose servers and answers, so only the service and the outcome make a line new.
    private mutating func warn(_ text: String, of push: Push, outcome: String) {
        guard filter.shouldLog("\(push.service) \(outcome)", now: Clock.now) else { return }
        logger.warning("\(text)", metadata: ["server": "\(push.server)", "outcome": "\(outcome)"])
    }
}
