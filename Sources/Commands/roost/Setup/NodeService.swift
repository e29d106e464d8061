import ArgumentParser
import Foundation
import RoostConnection
import RoostCore
import RoostOperator
import RoostOverview
import RoostServer

/// The node of a settings file. systemd runs it if the file is the package's; otherwise the operator does.
struct NodeService {
    let files: HostFiles
    let data: String

    private static let unit = "roost.service"

    var isManaged: Bool { files.isManaged }
    var hasData: Bool { files.exists("\(data)/identity") || files.exists("\(data)/identity.copy") }
    var hasRing: Bool { files.exists("\(data)/ring") || files.exists("\(data)/ring.copy") }
    var startCommand: String { isManaged ? "systemctl start roost" : "roost node --config \(files.settings)" }

    /// The options with which operators' commands ask this node.
    func option() throws -> NodeOption { try NodeOption.parse(["--data", data]) }

    /// `nil` if the system does not tell.
    var isClockSynchronized: Bool? {
        guard isManaged else { return nil }
        let answer = Output.capture(["timedatectl", "show", "--property=NTPSynchronized", "--value"])
        return answer.isSuccess ? answer.text == "yes" : nil
    }

    /// Whether the node answers operators, or is still reading its log.
    func isRunning(orStarting: Bool = true) async -> Bool {
        do {
            _ = try await LocalNode(directory: data).access.resources(answerSeconds: 10).get("/admin/v1/status")
            return true
        } catch ClientError.refused(_, _, code: "STARTING", _) {
            return orStarting
        } catch {
            return false
        }
    }

    /// Whether the node runs, and says that it has data but no ring.
    func hasLostRing() async -> Bool {
        do {
            return await OverviewChecks(node: try option()).view?.hasLostRing == true
        } catch {
            return false
        }
    }

    /// Refuses a unit that would not run these settings.
    func checkUnit() throws {
        guard isManaged else { return }
        guard property("ExecStart").contains(files.settings) else {
            let path: String = property("FragmentPath")
            throw Refused(
                path.isEmpty
                    ? "\(NodeService.unit) is not installed. Install the package: apt install ./roost.deb"
                    : "\(path) does not read \(files.settings). Remove it to use the package's unit.")
        }
        guard data == "/var/lib/roost" || property("ExecStart").contains(data) else {
            throw Refused("The service keeps its data in /var/lib/roost, not in \(data). Leave that setting out.")
        }
    }

    /// Returns when the node answers. A running service is restarted only for changed settings.
    func start(within limit: Duration) async throws {
        let wasRunning: Bool = await isRunning()
        let isStale: Bool = try wasRunning && hasChangedSinceStart(files.settings)
        if isManaged {
            try systemctl("enable")
            if !wasRunning || isStale {
                print(wasRunning ? "Restarting the service with the changed settings." : "Starting the service.")
                try systemctl("restart")
            }
        } else if !wasRunning {
            print("No service runs these settings. Start the node while this command waits:\n  \(startCommand)")
        } else if isStale {
            print("The settings have changed. Restart the node to use them.")
        }
        let end: ContinuousClock.Instant = .now + limit
        while await !isRunning(orStarting: false) {
            guard .now < end else { throw failure("The node does not answer.") }
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    /// The node writes its ports at each start.
    func hasChangedSinceStart(_ path: String) throws -> Bool {
        try Date(modificationOf: path) > Date(modificationOf: "\(data)/\(NodePorts.fileName)")
    }

    /// Stops the service. The operator stops a node that systemd does not run.
    func stop() throws {
        if isManaged { try systemctl("stop") }
    }

    /// The folder of the files, if the unit names one.
    var mediaOfUnit: String? {
        guard isManaged else { return nil }
        // The unit's file of variables overrides its own.
        let (file, variables): (String, String) = (HostFiles.standardSettings, HostFiles.standardVariables)
        let rows: [SettingsCheck.Row] = SettingsCheck(flags: [:], file: file, environmentFile: variables).rows
        if let row = rows.first(where: { $0.name == "media-data" && $0.source.contains(variables) }) {
            return row.value
        }
        return NodeService.unitVariables(files)["ROOST_MEDIA_DATA"]
    }

    /// The settings as the service gets them.
    static func check(_ files: HostFiles) -> SettingsCheck {
        SettingsCheck(flags: [:], file: files.settings, environmentFile: files.variables, unit: unitVariables(files))
    }

    /// Those of the unit's variables that say where data is, or what opens it.
    static func unitVariables(_ files: HostFiles) -> [String: String] {
        guard files.isManaged else { return [:] }
        let text: String = NodeService(files: files, data: "").property("Environment")
        // systemd puts an assignment with a space into quotation marks.
        return text.matches(of: #/"([^"]*)"|(\S+)/#).reduce(into: [:]) { variables, word in
            let match = (word.1 ?? word.2)?.wholeMatch(of: #/(ROOST_MEDIA_DATA|ROOST_DATA_KEY)=(.+)/#)
            if let match { variables[String(match.1)] = String(match.2) }
        }
    }

    private func systemctl(_ verb: String) throws {
        let answer = Output.capture(["systemctl", verb, NodeService.unit])
        guard answer.isSuccess else { throw failure(answer.text) }
    }

    private func property(_ name: String) -> String {
        Output.capture(["systemctl", "show", "--value", "--property=\(name)", NodeService.unit]).text
    }

    private func failure(_ text: String) -> Refused {
        if isManaged {
            print(Output.capture(["journalctl", "--unit", NodeService.unit, "-n", "10", "-o", "cat"]).text)
        }
        return Refused("\(text)\nThe settings and keys stay. Run this command again to continue.")
    }
}
