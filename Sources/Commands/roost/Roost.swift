import ArgumentParser
import RoostServer
import RoostServerCore

/// The `roost` command.
@main
struct Roost: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost",
        abstract: "A messaging backend of identical nodes. Each owns a share of the users.",
        discussion: """
            On a server with the package, `roost setup chat.example.org` gets a certificate, starts the service and \
            prints the first invitation.

            To try it on this machine, start `roost node` in one terminal and type in another:

              roost init
              roost chat alice --register

            For a cluster, create a key with `roost key new`. Start a node on each machine, all with the same \
            --cluster-key and --seeds, then run `roost init --expect 3` on one of them. \
            `roost status` and `roost ring` show the cluster.

            To resize a running cluster, use `roost add` and `roost remove`; `roost replace` exchanges a machine, \
            `roost forget` removes a dead one. Each command shows what would move and asks for confirmation.

            `roost dashboard` and `roost top` show what is wrong. `roost backup` saves the cluster. \
            `roost region` joins clusters on several continents.

            Run operators' commands on a node's machine: they find the node and its token by themselves.
            """,
        version: RoostVersion.text,
        subcommands: [
            SetupCommand.self, JoinTokenCommand.self, DoctorCommand.self,
            NodeCommand.self, InitCommand.self, StatusCommand.self, RingCommand.self, AddCommand.self,
            RemoveCommand.self, ReplaceCommand.self, ForgetCommand.self, RebalanceCommand.self, UserCommand.self,
            TopCommand.self, DashboardCommand.self, ReadTokenCommand.self, BackupCommand.self, RestoreCommand.self,
            ReopenCommand.self,
            UpgradeCommand.self, ConfigCommand.self, CertificateCommand.self, SignUpCommand.self, InviteCommand.self,
            AuditCommand.self, ReportsCommand.self, NewPasswordCommand.self, RecoveryCommand.self,
            QueueCommand.self, GroupCommand.self, ChatCommand.self, SendCommand.self, ListenCommand.self,
            BotCommand.self, MediaCommand.self, LogCommand.self, LossesCommand.self,
            KeyCommand.self, DemoCommand.self, SendKeptCommand.self, RegionCommand.self,
        ])

    static func main() async {
        Libcrypto.skipCleanupAtExit()
        if let complaint = SendInput.complaint(about: Array(CommandLine.arguments.dropFirst())) {
            Output.warning("Error: \(complaint)")
            exit(withError: ExitCode.validationFailure)
        }
        await main(nil)
    }
}
