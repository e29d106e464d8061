import ArgumentParser
import Foundation
import RoostOperator

/// `roost certificate`
struct CertificateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "certificate", abstract: "Show or renew the certificate for HTTPS.",
        subcommands: [Status.self, Renew.self], defaultSubcommand: Status.self)

    /// `roost certificate status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status",
            abstract: "Show the certificate, the next order and the last failure. Exits with 1 if something is wrong.")

        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json = false

        func run() async throws {
            let report = try await node.get(CertificateReport.path, as: CertificateReport.self)
            try CertificateCommand.show(report, of: node, json: json)
            if report.trouble != nil { throw ExitCode.failure }
        }
    }

    /// `roost certificate renew`
    struct Renew: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "renew", abstract: "Order a certificate now, and wait for it. Exits with 1 if none arrives.",
            discussion:
                "The nodes renew and retry by themselves. Use this after you have mended the cause of a failure.")

        private static let patience = Duration.seconds(300)

        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json = false

        func run() async throws {
            let path: String = CertificateReport.path
            var report = try await node.post(path + "/renew", [String: Bool](), as: CertificateReport.self)
            if !json { print("Ordering a certificate. The order goes on if you stop this command.") }
            let deadline = ContinuousClock.now + Renew.patience
            while report.isOrdering, ContinuousClock.now < deadline {
                try await Task.sleep(for: .milliseconds(250))
                report = try await node.get(path, as: CertificateReport.self)
            }
            try CertificateCommand.show(report, of: node, json: json)
            if report.isOrdering || report.lastFailure != nil { throw ExitCode.failure }
        }
    }

    private static func show(_ report: CertificateReport, of node: NodeOption, json: Bool) throws {
        if json { return try printJSON(report) }
        for line in report.lines(now: Date(), suffix: node.suffix) { print(line) }
    }
}
