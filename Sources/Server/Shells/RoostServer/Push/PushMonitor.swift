import Logging
import Metrics
import RoostCore
import RoostOverview
import RoostPush
import RoostPushSender
import RoostTransport

/// Shows operators how pushes end, in metrics and in the log.
struct PushMonitor {
    private static let expired = "expired"

    let services: ServiceMonitor
    private let hasOwnServers: Bool
    private let logger: Logger
    private let hasContact: Bool
    private let users = Gauge(label: "roost_push_users")
    private var counters: [PushService: [String: Counter]] = [:]
    private var filter = PushLogFilter()

    init(_ configuration: PushSender.Configuration, logger: Logger) {
        self.logger = logger
        services = ServiceMonitor(configuration.services.map(\.rawValue), failuresMin: 3)
        hasOwnServers = !configuration.policy.privateNetworks.isEmpty
        hasContact = configuration.contact != nil
        if let contact = configuration.contact,
            contact.hasSuffix("@localhost") || Endpoint(contact)?.host == "localhost"
        {
            logger.warning("Apple refuses pushes whose contact is at localhost: give --push-contact a public address")
        }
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
        judge(push, failure)
        guard let failure, failure.outcome != .gone else { return }
        var text = "a push was not accepted: \(failure)"
        if failure.outcome == .blocked {
            text += ". If the server is yours, add it to --\(push.service == .webhook ? "webhook" : "push")-private"
        } else if !hasContact, push.server.hasSuffix(".push.apple.com") {
            text += ". Apple requires --push-contact"
        } else if failure.answer?.reason == "BadJwtToken" {
            text += ". Check the clock, and that --push-contact is a public address"
        }
        warn(text, of: push, outcome: failure.outcome.rawValue)
    }

    /// Any user can subscribe with a bad token or at a server that fails. So refusals do not count as failures,
    /// and unknown servers count only if the operator runs some. But only an accepted push shows that a service works.
    private func judge(_ push: Push, _ failure: PushFailure?) {
        let known: String? = WellKnownServer.name(of: push.server)
        for name in [push.service.rawValue, known].compactMap({ $0 }) where failure?.outcome != .gone {
            services.update(name) { $0.note(hasWorked: failure == nil) }
        }
        guard let name = known ?? (hasOwnServers ? push.service.rawValue : nil) else { return }
        guard let failure, failure.outcome != .gone else { return services.update(name) { $0.answered() } }
        if failure.outcome == .failed || push.service == .webhook { services.failed(name, "\(failure)") }
    }

    mutating func expired(_ push: Push) {
        counters[push.service]?[PushMonitor.expired]?.increment()
        warn("gave up a push, because all attempts have failed", of: push, outcome: PushMonitor.expired)
    }

    private mutating func warn(_ text: String, of push: Push, outcome: String) {
        guard filter.shouldLog(server: push.server, outcome: outcome, reason: text, now: .now) else { return }
        logger.warning("\(text)", metadata: ["server": "\(push.server)", "outcome": "\(outcome)"])
    }
}
