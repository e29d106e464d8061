import ArgumentParser
import RoostOperator
import RoostServer
import RoostSettings

/// `roost doctor`
struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Check this host: settings, keys, DNS, ports, clock, certificate and cluster.",
        discussion: """
            It also tries each outside service that is configured, and changes nothing. The exit code is 1 if a check \
            fails, and 0 if there are only warnings. It looks from the inside, so it cannot see a firewall in front \
            of the host.
            """)

    private static let readAtStart: [String] = [
        "oidc-client-secret", "turn-secret", "apns-key", "fcm-credentials", "webhook-secrets", "app-login-keys",
    ]

    @OptionGroup var host: HostOptions
    @Flag(help: "Print JSON: an array with one object per result.")
    var json = false

    func run() async throws {
        let findings: [Finding] = await examine()
        if json { try printJSON(findings) } else { for finding in findings { Output.line(finding.line) } }
        guard findings.allSatisfy({ $0.level != .failed }) else { throw ExitCode.failure }
    }

    private func examine() async -> [Finding] {
        let files: HostFiles = host.files
        guard files.exists(files.settings) else {
            return [Finding(.failed, "settings", "\(files.settings) does not exist. Run roost setup, or add --config.")]
        }
        let check = NodeService.check(files)
        var findings: [Finding] = check.mistakes.map { Finding(.failed, "settings", $0) }
        findings += check.warnings.map { Finding(.warning, "settings", $0) }
        if findings.isEmpty { findings.append(Finding(.ok, "settings", "\(files.settings) and its keys can be used")) }
        guard let settings = check.settings else { return findings }
        let service = NodeService(files: files, data: settings.dataDirectory)
        findings += CertificateNames(settings)?.findings ?? []
        if !settings.servesHTTPS, settings.publicURL.hasPrefix("https://") {
            findings.append(Finding(.ok, "domain", "HTTPS is left to a proxy. Not checked: its certificate's names"))
        }
        findings += await HostChecks(settings: settings, names: host.names, service: service).run()
        if !findings.contains(where: { $0.check == "clock" }), service.isClockSynchronized == nil {
            findings.append(Finding(.warning, "clock", "not checked against a time service. Make sure that one runs."))
        }
        if files.exists(files.restoreMark), !service.hasRing {
            return findings + [Finding(.failed, "node", "it waits for a restore. Start it, and run roost restore.")]
        }
        if files.exists(files.clusterID), !service.hasRing, await !service.hasLostRing() {
            return findings + [Finding(.failed, "node", "its data is not in \(service.data). For advice: roost setup")]
        }
        guard await service.isRunning() else {
            return findings + [Finding(.failed, "node", "it does not run. Start it: \(service.startCommand)")]
        }
        do {
            let node: NodeOption = try service.option()
            // The node's trials and its certificate follow what it has read at its start.
            let secrets: [String] = Self.readAtStart.compactMap { settings.given[$0] }.filter(files.exists)
            for path in try ([files.settings] + secrets).filter(service.hasChangedSinceStart) {
                let text: String = "\(path) has changed since the node's start. Restart it, and run this again."
                findings.append(Finding(.warning, "restart", text))
            }
            findings += await AddressChecks(settings: settings, names: host.names, node: node).run()
            var page: StatusPage = try await StatusCommand.page(of: node)
            if files.isStandard { page.suffix = "" }
            let overview: OverviewChecks = await OverviewChecks(node: node)
            (page.lossLines, page.generationLines) = (overview.lossLines, overview.generationLines)
            let level: Finding.Level = !page.isHealthy ? .failed : page.lacksMember ? .warning : .ok
            findings += page.advice.map { Finding(level, "cluster", $0) }
            findings += page.sizeLines.map { Finding(.warning, "cluster", $0) }
            findings += await FeatureChecks(node: node, page: page).run()
            if page.ring != nil { findings += await ServiceChecks(node: node).run() }
            findings += overview.findings
        } catch {
            findings.append(Finding(.failed, "node", "\(error)"))
        }
        return findings
    }
}
