import ArgumentParser
import Foundation
import RoostPrograms
import RoostServerCore

struct PopulationCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "population", abstract: "Fill three nodes with idle accounts, and measure what they cost.",
        discussion: """
            Each account has a device, keys, four read conversations, a group of five, and eight waiting messages of \
            300 bytes. The accounts are written into the logs of stopped nodes. A million need 30 GB of disk. The \
            targets are meant for a million: with fewer, buffers weigh more on each account. The phases are:

            start      All nodes start together. This phase always runs.
            day        The workload of `mixed`, with and without the idle accounts.
            restart    The nodes restart one after the other.
            busy       The same beside two processes that never sleep.
            join       A fourth node joins, without a limit of its rate.
            leave      It leaves again.
            check      Some accounts log in and compare keys, group and messages.
            first      A first message to somebody on disk, and to somebody in memory.
            cleaner    A third of one log becomes dead, and its node cleans it.
            chaos      The day while nodes are killed.
            rebalance  The day while a node joins and leaves.
            follow     `roost backup --follow` while nothing changes, and while some accounts do.
            backup     Two backups during the day. Then five empty nodes are restored.

            The scripts in ./cluster work on this cluster with ROOST_CLUSTER_DIR and ROOST_CLUSTER_PORT. After \
            Ctrl-C its nodes keep running until ./cluster/down or the next run.

            ./bench/run population --accounts 100000 --json small.json
            ./bench/run population --accounts 1000000 --beside small.json
            """)

    @OptionGroup var options: PopulationOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        try OpenFiles.require(options.people)
        if try options.chosenPhases().contains(.join) { _ = try await ReceivedBytes.connections() }
        let smaller = try options.beside.map(PopulationReport.read)
        if let smaller, smaller.accounts >= options.accounts {
            throw BenchFailure("the run of --beside has \(smaller.accounts) accounts: choose one with fewer than this")
        }
        let version: String = try await Program.finish([ClusterScripts().roost, "--version"]).printed
        if version.contains(RoostVersion.draftSuffix) { Drafts.note("the nodes") }
        let run = try PopulationRun(options)
        var report = try await run.measure()
        if let smaller {
            report.phases.append(.init(name: "growth", seconds: 0, figures: report.growth(since: smaller)))
        }
        try output.show(report)
        guard report.failed.isEmpty else {
            throw BenchFailure("a phase has failed. The data and the logs stay in \(run.cluster.directory)")
        }
        if options.keep || run.isReused {
            print("the stopped cluster stays in \(run.cluster.directory)")
        } else {
            try await run.cluster.delete()
        }
        if options.strict, !report.missed.isEmpty { throw BenchFailure("targets were missed: see above") }
    }
}
