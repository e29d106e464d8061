import ArgumentParser

/// `roost-sim`: whole clusters in one process, from a seed.
@main
struct RoostSim: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost-sim",
        abstract: "Run whole clusters on a virtual network, disk and clock, each from a seed.",
        discussion: """
            The machines are those of production. The seed determines everything: the same seed gives the same run \
            and the same trace hash in every process. If a run violates an invariant, the command prints how to \
            repeat it.
            """,
        subcommands: [
            Run.self, Scenarios.self, Mutants.self, Devices.self, Restores.self, Gossip.self, Placement.self,
        ],
        defaultSubcommand: Run.self)
}
