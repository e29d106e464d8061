import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostTransport

/// `POST /v1/reports`: a person shows a message to the operators.
public struct ReportResources: ClientFeature {
    private struct Receipt: ResponseEncodable {
        let id: String
    }

    private let access: AccountAccess
    private let onReport: @Sendable (MessageReport) -> Void

    /// Creates the resource. `onReport` is called for each new report.
    public init(
        registers: any RegisterService, limits: RequestLimits, onReport: @escaping @Sendable (MessageReport) -> Void
    ) {
        access = AccountAccess(registers: registers, limits: limits)
        self.onReport = onReport
    }

    package var routes: [Route] { [Route("/v1/reports", [(.post, create)])] }

    private func create(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let reporter: UserName = try await access.caller(of: request).name
        let claim = try await RequestBody.decode(MessageReport.Claim.self, request, context)
        guard let author = UserName(claim.user) else { throw Denial.badUserName }
        let report = try MessageReport(claim, by: reporter, now: WallClock.now)
        guard try await wasEverTaken(author, for: reporter) else { throw Denial.unknownUser }
        let release: WallTime? = try await access.releaseTime(of: reporter)
        let created: [UInt8] = try await access.registers.perform(.read(Address(reporter).part(.created))).value()
        let store: ReportStore = ReportStore(registers: access.registers)
        if try await store.add(report, release: release, createdAt: AccountDirectory.time(created)) { onReport(report) }
        var response: Response = try Receipt(id: report.id).response(from: request, context: context)
        response.status = .created
        return response
    }

    /// An author must not escape a report by deleting the account.
    private func wasEverTaken(_ name: UserName, for reporter: UserName) async throws(Denial) -> Bool {
        if try await access.person(named: name, for: reporter, counting: .all) != nil { return true }
        if try await access.account(named: name) != nil { return true }
        return try await access.releaseTime(ofFree: name) != nil
    }
}
