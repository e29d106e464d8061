import ArgumentParser
import Foundation
import Glibc
import RoostAdmin
import RoostConnection
import RoostOperator
import RoostServer
import RoostSettings

/// The steps that the first host and a joining one share.
extension SetupCommand {
    /// The settings of an earlier run; `nil` if there was none. Refuses options that they contradict.
    func keptSettings() async throws -> NodeSettings? {
        guard files.exists(files.settings) else { return nil }
        let settings = try await NodeSettings.read(flags: [:], file: files.settings)
        if let name = try domain.map({ try PublicName($0) }), name.host != settings.publicHost {
            throw Refused(DomainMove(settings: settings, files: files, name: name).steps)
        }
        let others: [String] = try wishes().filter { settings.given[$0.key] ?? "" != $0.value }.keys.sorted()
        guard others.isEmpty else {
            throw Refused(
                """
                \(files.settings) differs from this command in \(NameList.text(others)). Nothing was changed.
                Edit that file, and run roost setup without these options. Keys and data stay.
                """)
        }
        print("Keeping the settings in \(files.settings).")
        return settings
    }

    /// Reads a draft as the node will.
    func read(_ draft: SettingsDraft) async throws -> NodeSettings {
        let path = "\(files.folder)/draft.yaml"
        try files.write(Data(try draft.text().utf8), to: path)
        defer { unlink(path) }
        do {
            return try await NodeSettings.read(flags: [:], file: path)
        } catch {
            // The operator has never seen this file.
            let text: String = "\(error)".replacing(path, with: "draft")
            throw ValidationError(text.replacing(#/draft( line \d+)?: /#, with: ""))
        }
    }

    func check(_ settings: NodeSettings, _ service: NodeService, leadOverCluster: TimeInterval? = nil) async throws {
        try service.checkUnit()
        if calls { try RelayService(files: files).check() }
        guard !skipChecks else { return print("Not checked: DNS, ports and clock.") }
        let checks = HostChecks(
            settings: settings, names: host.names, service: service, leadOverCluster: leadOverCluster)
        let findings: [Finding] = await checks.run()
        for finding in findings { Output.line(finding.line) }
        guard findings.allSatisfy({ $0.level != .failed }) else {
            throw Refused(
                "Mend what has failed, and run this command again. If a check is mistaken, add --skip-checks.")
        }
    }

    /// Writes what is missing, and starts the node.
    func install(_ settings: NodeSettings, draft: SettingsDraft?, _ service: NodeService) async throws {
        for path in [settings.tls.clusterKey, settings.dataKey] where !path.isEmpty {
            guard files.exists(path) || !service.hasData else {
                throw Refused(
                    "\(path) is missing, and a new key would not fit \(service.data). Restore it from your copy.")
            }
            try files.keepOrMakeKey(path)
        }
        if let draft {
            try files.write(Data(try draft.text().utf8), to: files.settings)
            print("Wrote \(files.settings) and the keys. Keep a copy of \(files.folder) in a safe place.")
        }
        if calls { try installRelay(settings, service) }
        let mistakes: [String] = NodeService.check(files).mistakes
        guard mistakes.isEmpty else { throw Refused(mistakes.joined(separator: "\n")) }
        try await service.start(within: .seconds(wait))
    }

    /// A later run may meet a cluster in trouble, and no run sees the host from outside.
    func printReservations(_ node: NodeOption) async {
        print("Not checked: whether people reach this host. Try it from another network.")
        // The overview learns of a new certificate only after some seconds.
        for finding in await OverviewChecks(node: node).troubles(except: "certificate") { Output.line(finding.line) }
    }

    /// Notes that this host is a member.
    func remember(_ node: NodeOption) async throws -> RingAnswer {
        let ring = try await node.get("/admin/v1/ring", as: RingAnswer.self)
        try files.write(Data("\(ring.cluster)\n".utf8), to: files.clusterID)
        unlink(files.joinKey)
        unlink(files.restoreMark)
        return ring
    }

    /// Returns when this node serves a certificate of the authority. It outlasts passing errors, within `--wait`.
    func awaitCertificate(_ node: NodeOption) async throws {
        var report = try await node.get(CertificateReport.path, as: CertificateReport.self)
        guard report.source == "acme", report.state != "valid" else { return }
        print("Waiting for the certificate.")
        do {
            let path: String = "\(CertificateReport.path)/renew"
            report = try await node.post(path, ["ifFailed": true], as: CertificateReport.self)
        } catch ClientError.refused(_, let status, _, _) where [429, 503].contains(status) {
            // The node tries again by itself, when the authority's pause is over or the cluster answers.
            report = try await node.get(CertificateReport.path, as: CertificateReport.self)
        }
        let end: ContinuousClock.Instant = .now + .seconds(wait)
        var shown: CertificateReport.Failure?
        while report.state != "valid" {
            let pause: Double = report.pauseSeconds(now: Date())
            let when: String? = pause > 0 ? TimeLeft.text(seconds: pause) : nil
            let retry: String = when.map { "tries again in \($0)" } ?? "keeps trying"
            guard !report.needsOperator, ContinuousClock.now + .seconds(pause) < end else {
                print(report.trouble ?? "The authority has not issued the certificate yet.")
                let step: String = report.needsOperator ? "Mend the cause, and" : "To go on,"
                let names: String = NameList.text(report.domains)
                throw Refused(
                    "The node runs without a certificate for \(names), and \(retry). \(step) run this command again.")
            }
            if !report.isOrdering, let failure = report.lastFailure, failure != shown {
                print("An order has failed on \(failure.text)")
                print("The node \(retry).")
                shown = failure
            }
            try await Task.sleep(for: .milliseconds(200))
            report = try await node.get(CertificateReport.path, as: CertificateReport.self)
        }
    }
}
