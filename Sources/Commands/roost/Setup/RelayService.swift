import Foundation

/// coturn with Roost's settings. systemd runs it if it runs the node; otherwise the operator does.
struct RelayService {
    let node: NodeService

    /// The group of Debian's service.
    static let group = "turnserver"
    private static let program = "/usr/bin/turnserver"
    private static let packageSettings = "/etc/turnserver.conf"
    private static let dropIns = "/etc/systemd/system/coturn.service.d"

    /// Refuses a coturn that is missing, or that serves another program.
    func check() throws {
        guard node.isManaged else { return }
        guard node.files.exists(RelayService.program) else {
            throw Refused("Calls need coturn. Install it, and run this command again: apt install coturn")
        }
        guard !node.files.exists(node.files.relaySettings), node.files.exists(RelayService.packageSettings) else {
            return
        }
        let text = String(decoding: try Data(contentsOf: URL(filePath: RelayService.packageSettings)), as: UTF8.self)
        guard text.contains(#/(?m)^[ \t]*(realm|user|lt-cred-mech|use-auth-secret|static-auth-secret)/#) else { return }
        throw Refused(
            """
            \(RelayService.packageSettings) is in use for something else. Nothing was changed. To share that coturn, \
            leave out --calls, and set turn-urls and turn-secret.
            """)
    }

    /// A restart interrupts calls, so only new settings cause one.
    func start(hasNewSettings: Bool) throws {
        let settings: String = node.files.relaySettings
        guard node.isManaged else { return print("No service runs the relay. Start it: turnserver -c \(settings)") }
        let dropIn = "\(RelayService.dropIns)/roost.conf"
        let isNew: Bool = hasNewSettings || !node.files.exists(dropIn)
        if isNew {
            try FileManager.default.createDirectory(atPath: RelayService.dropIns, withIntermediateDirectories: true)
            // relay-ip must exist when coturn starts. Without its file, coturn would start and ask for no login.
            let unit = """
                [Unit]
                Wants=network-online.target
                After=network-online.target

                [Service]
                ExecStart=
                ExecStart=\(RelayService.program) -c \(settings) --pidfile=
                ExecStartPre=/usr/bin/test -r \(settings)

                """
            try systemctl(["stop", "coturn"])
            try unit.write(toFile: dropIn, atomically: true, encoding: .utf8)
        }
        try systemctl(["daemon-reload"])
        try systemctl(["enable", "--now", "coturn"])
    }

    private func systemctl(_ arguments: [String]) throws {
        let answer = Output.capture(["systemctl"] + arguments)
        guard answer.isSuccess else { throw Refused("\(answer.text)\nRun this command again to continue.") }
    }
}
