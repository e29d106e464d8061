import HTTPTypes
import Hummingbird
import RoostACME
import RoostAPI
import RoostAdmin
import RoostTransport

/// The admin resources for the client port's certificate.
struct CertificateResources: AdminFeature {
    private struct RenewBody: Decodable {
        let ifFailed: Bool?
    }

    let tls: ClientPortTLS?
    let keeper: CertificateKeeper?
    let plainPort: PlainPort?

    func add(to router: Router<ResourceContext>) {
        router.answer(get: "/admin/v1/certificate") { _ in await report() }
        router.answer(post: "/admin/v1/certificate/renew") { (body: RenewBody) in
            try await renew(ifFailed: body.ifFailed ?? false)
            return await report()
        }
    }

    private func report() async -> CertificateAnswer {
        var answer: CertificateAnswer =
            await keeper?.answer ?? CertificateAnswer(source: tls == nil ? .absent : .files, tls?.certificate)
        answer.httpFailure = plainPort?.failure
        return answer
    }

    private func renew(ifFailed: Bool) async throws(Denial) {
        guard let keeper else {
            throw Denial(
                .conflict, "NO_ACME", "this node orders no certificates: set acme-domains, or replace its files")
        }
        do {
            try await keeper.renew(ifFailed: ifFailed)
        } catch CertificateRecord.Refusal.paused(let seconds) {
            throw Denial(
                .tooMany, "RATE_LIMITED",
                "the authority has asked for a pause: retry in \((seconds + 59) / 60) min. The nodes also retry")
        } catch CertificateRecord.Refusal.tooMany(let seconds) {
            throw Denial(
                .tooMany, "RATE_LIMITED",
                """
                the cluster got \(CertificateRecord.certificatesPerWeek) certificates within a week, and authorities \
                allow few more: retry in \((seconds + 3599) / 3600) h
                """)
        } catch {
            throw Denial(
                .unavailable, "UNAVAILABLE",
                "this node cannot reach the cluster's certificate: retry, or check the nodes with roost status")
        }
    }
}
