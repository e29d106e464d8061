import Hummingbird
import Metrics
import RoostAPI
import RoostSettings

/// Shows operators the mistakes in spite of which the node has started.
struct SettingsResources: AdminFeature {
    let settings: NodeSettings

    func add(to router: Router<ResourceContext>) {
        let mistakes = settings.mistakes.map { "\(settings.name) has started with a mistake: \($0)" }
        Gauge(label: "roost_setting_mistakes").record(mistakes.count)
        router.answer(get: "/admin/v1/settings/mistakes") { _ in mistakes }
    }
}
