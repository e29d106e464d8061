import Hummingbird
import Logging
import RoostAPI
import RoostCore
import RoostOverview
import RoostRing
import ServiceLifecycle

/// Asks the regions who may sign up. It keeps the last result, because the overview cannot wait for them.
actor RegionSignUps: AdminFeature, Service {
    private static let topic = Topic<Void, SignUpAnswer>("sign-up", .emptyObject, .json, timeout: .seconds(3))

    private let control: any NodeControl
    private let admission: Admission
    private let logger: Logger
    /// `nil` without other regions.
    private(set) var latest: SignUpComparison?

    init(control: any NodeControl, admission: Admission, logger: Logger) {
        self.control = control
        self.admission = admission
        self.logger = logger
    }

    nonisolated func add(to router: Router<ResourceContext>) {
        control.regionCalls.answer(Self.topic) { _ in try await SignUpAnswer(of: self.admission) }
        router.get("/admin/v1/sign-up/regions") { _, _ in
            try await Response.detached { await self.refresh() ?? SignUpComparison(gaps: [], unasked: []) }
        }
    }

    nonisolated func run() async throws {
        try await keep([measuring(logger) { _ = await self.refresh() }])
    }

    /// Adds the comparison of a plan's regions, which need not be linked yet.
    func completed(_ plan: RegionsAnswer) async -> RegionsAnswer {
        let regions: [Region] = plan.regions.compactMap { entry in
            guard !entry.retired, let id = ClusterID(entry.cluster), let slots = SlotCount(entry.slots) else {
                return nil
            }
            return Region(id: id, name: entry.name, slotCount: slots, seeds: entry.seeds)
        }
        var answer: RegionsAnswer = plan
        answer.signUp = await compare(regions)
        return answer
    }

    private func refresh() async -> SignUpComparison? {
        let regions: [Region] = await control.record()?.regions.active ?? []
        latest = regions.count > 1 ? await compare(regions) : nil
        return latest
    }

    private func compare(_ regions: [Region]) async -> SignUpComparison {
        let calls: RegionCalls = control.regionCalls
        var rules: [String: SignUpAnswer] = [:]
        let results = RegionCalls.each(regions) { try await calls.ask($0, Self.topic, ()) }
        for await case (let region, .success(let answer)) in results { rules[region.name] = answer }
        let known: [(key: String, value: SignUpAnswer)] = rules.sorted { $0.key < $1.key }
        let gaps: [SignUpComparison.Gap] = known.compactMap { name, own in
            for (stricter, other) in known {
                if let people = own.people(refusedBy: other) {
                    return SignUpComparison.Gap(region: name, stricter: stricter, admits: people)
                }
            }
            return nil
        }
        return SignUpComparison(gaps: gaps, unasked: regions.map(\.name).filter { rules[$0] == nil })
    }
}

extension SignUpAnswer {
    /// Whom these rules admit and the others do not; `nil` for nobody.
    fileprivate func people(refusedBy other: SignUpAnswer) -> String? {
        guard mode != .closed else { return nil }
        if other.mode.isStricter(than: mode) {
            return mode == .invitation ? "invited people" : passwords ? "everybody" : "everybody with a single sign-on"
        }
        if passwords, !other.passwords { return "people without a single sign-on" }
        return other.mode == .invitation && usersInvite && !other.usersInvite ? "people whom users invite" : nil
    }
}
