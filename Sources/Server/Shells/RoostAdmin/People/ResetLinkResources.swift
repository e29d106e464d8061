import Hummingbird
import RoostAPI
import RoostCore
import RoostRing
import RoostTransport

/// How operators help the owner of an account whose password is forgotten, or that is stolen.
struct ResetLinkResources: AdminFeature {
    let admission: Admission
    let control: any NodeControl

    private struct Terms: Decodable {
        var lifetimeS: Int?
    }

    func add(to router: Router<ResourceContext>) {
        router.post("/admin/v1/users/:name/reset", use: reset)
        router.post("/admin/v1/users/:name/take-back", use: takeBack)
    }

    private func reset(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (name, end): (UserName, UInt64) = (try context.userName(), try await endOfLink(request, context))
        guard let account = try await admission.access.account(named: name), account.isPerson else {
            throw Denial.unknownUser
        }
        guard account.state == .active else {
            throw Denial(.forbidden, .accountDisabled, "the account is disabled: run roost user enable \(name)")
        }
        return try .uncached(try await admission.newResetLink(for: account, until: end), request, context)
    }

    private func takeBack(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (name, end): (UserName, UInt64) = (try context.userName(), try await endOfLink(request, context))
        try await refuseOlderNodes(for: name)
        let steps: TakeBack = TakeBack(admission)
        let account: Account = try await steps.lock(name)
        do {
            try await steps.endCode(of: name)
            try await steps.endInvitations(of: name)
            return try .uncached(try await admission.newResetLink(for: account, until: end), request, context)
        } catch {
            throw Denial(
                .unavailable, .unavailable,
                "\(name) is logged out everywhere, but its invitations may still work, and there is no link: try again")
        }
    }

    /// Any node of any region serves the account, and one of release 0.7 lets an ended code set a password.
    private func refuseOlderNodes(for name: UserName) async throws(Denial) {
        guard let record = await control.record() else { throw .noRing }
        let advice: String = "Nothing was changed. Until then, run roost user disable \(name)"
        var isUpgraded: Bool = record.clusterVersion >= EpochRecord.backlogVersion
        for region in record.regions.active where isUpgraded && region.id != record.region?.id {
            do {
                isUpgraded = try await control.regionCalls.keepsBacklogs(region)
            } catch {
                throw Denial(.unavailable, .unavailable, "the region \(region.name) must answer first. \(advice)")
            }
        }
        guard isUpgraded else {
            throw Denial(.conflict, .olderRelease, "each region needs roost upgrade finalize first. \(advice)")
        }
    }

    private func endOfLink(_ request: Request, _ context: ResourceContext) async throws -> UInt64 {
        let terms: Terms = try await RoostAPI.RequestBody.decode(Terms.self, request, context, empty: Terms())
        return try LinkSecret.end(after: terms.lifetimeS, daysDefault: 1, daysMax: Admission.resetDaysMax)
    }
}
