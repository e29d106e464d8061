import HTTPTypes
import Hummingbird
import RoostCore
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
        guard try await access.person(named: author, for: reporter, counting: .all) != nil else {
            throw Denial.unknownUser
        }
        if try await ReportStore(registers: access.registers).add(report) { onReport(report) }
        var response: Response = try Receipt(id: report.id).response(from: request, context: context)
        response.status = .created
        return response
    }
}
