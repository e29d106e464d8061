import Foundation
import RoostConnection
import RoostOperator

/// The part of `/admin/v1/sign-up` that checks read.
struct SignUpState: Decodable {
    let mode: String
    let ignoredBy: [String]?
}

/// Asks a running node about its settings, its certificate and sign-up.
struct FeatureChecks {
    let node: NodeOption
    let page: StatusPage

    func run() async -> [Finding] {
        var findings: [Finding] = await ask("/admin/v1/settings/mistakes", about: "settings") { (lines: [String]) in
            lines.map { Finding(.failed, "settings", $0) }
        }
        guard page.ring != nil else { return findings }
        findings += await ask(CertificateReport.path, about: "certificate", certificate)
        guard page.hasMajorities else { return findings + [Finding(.warning, "sign-up", "Sign-up was not checked.")] }
        return findings + (await ask("/admin/v1/sign-up", about: "sign-up", signUp))
    }

    private func certificate(_ report: CertificateReport) -> [Finding] {
        if let trouble = report.trouble { return [Finding(.failed, "certificate", trouble)] }
        guard let end = report.expiresAt else { return [] }
        let days: Int = (end - Int(Date().timeIntervalSince1970)) / 86400
        let isDue: Bool = report.source == "files" && days < 14
        let text = "The certificate is valid for \(days) more days.\(isDue ? " Renew it." : "")"
        return [Finding(isDue ? .warning : .ok, "certificate", text)]
    }

    private func signUp(_ state: SignUpState) -> [Finding] {
        guard state.mode != "open" else {
            return [
                Finding(
                    .warning, "sign-up",
                    "Sign-up is open to everybody. To change that: roost sign-up invitation\(page.suffix)")
            ]
        }
        let fact: String = state.mode == "closed" ? "Sign-up is closed" : "Sign-up is by invitation"
        guard let old = state.ignoredBy, !old.isEmpty else { return [Finding(.ok, "sign-up", "\(fact).")] }
        return [Finding(.failed, "sign-up", "\(fact), but stays open at \(NameList.text(old)) until their upgrade.")]
    }

    /// A cluster in trouble must not delay the rest of the report.
    private func ask<Answer: Decodable>(_ path: String, about topic: String, _ judge: (Answer) -> [Finding]) async
        -> [Finding]
    {
        do {
            let resources: NodeResources = try await node.find().access.resources(answerSeconds: 5)
            return judge(try await resources.get(path, as: Answer.self))
        } catch ClientError.refused(_, status: 404, _, _) {
            // The node has an older release.
            return []
        } catch ClientError.refused(_, _, code: "NOT_ALLOWED", _) {
            // The token only reads.
            return []
        } catch {
            return [Finding(.warning, topic, "The node cannot report on its \(topic) now.")]
        }
    }
}
