import ArgumentParser

/// The load generator.
@main
struct RoostBench: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost-bench",
        abstract: "Put load on a running cluster or on a bare relay, and report rates, latencies and resource use.",
        discussion: """
            pairs   P senders and P receivers over real sockets. A message is done when its `delivered` receipt reaches the
                    sender, which then sends the next one. With W messages of each pair in flight, the rate is the maximum of
                    the cluster, and the latency is what a user would wait.
            floor   The same load on a relay in a separate process that stores nothing: the cost of sockets, WebSocket and
                    protobuf alone.
            group   One group with many members, some of whom write. Checks that each member gets everything once and in the
                    same order, even if a node is killed, and measures the cost of a delivery.
            offline Offline users: fills and empties their queues, restarts nodes with full queues, and watches the log shrink.
            sweep   Messages at a fixed rate, up to the maximum of the servers and to twice that: latency against load.
            mixed   A mixed chat workload: people, groups, typing, presence, receipts, and clients that come and go.
            chaos, rebalance
                    The same while nodes are killed and restarted, or while one joins and leaves.
            hostile The same with clients that misuse the nodes in every known way, compared with a run without them.
            storm   A node dies, and all of its clients reconnect to the others at once.
            scale   The load of `pairs` on clusters of several sizes, which are started for it and deleted afterwards.
            growth  The work of the busiest node in such clusters, by counts instead of times.
            population
                    Three nodes with up to millions of idle accounts: memory, starts, pauses, a join and a leave.
            idle    Many idle authenticated sockets: the memory that the node needs for each.
            client  The client library: bytes, CPU and latency that encryption adds, and opening a long history.
            library One client of the library writes to another at full speed: ./bench/gateway compares with this.

            peer    The load of `pairs` on another kind of server, or on a running relay: ./bench/compare starts these and
                    compares them.
            peer-idle
                    The same as `idle` for these servers.
            peer-mixed
                    The same as `mixed` for ejabberd.

            table   The tables of bench/README.md, from the runs that were saved with --save.

            CPU and memory of the server processes are read from /proc, so "server CPU µs per message" is also valid on a busy
            machine. The rate is not, because the generator shares the cores.

            ./bench/run pairs --nodes http://127.0.0.1:7400 --pairs 200 --window 8 --bytes 200 --seconds 10
            """,
        subcommands: [
            PairsCommand.self, FloorCommand.self, GroupCommand.self, OfflineCommand.self, SweepCommand.self,
            MixedCommand.self, ChaosCommand.self, RebalanceCommand.self, HostileCommand.self, StormCommand.self,
            IdleCommand.self, ClientCommand.self, LibraryCommand.self, PopulationCommand.self, GrowthCommand.self,
            ScaleCommand.self, PeerCommand.self, PeerIdleCommand.self, PeerMixedCommand.self, ComparisonCommand.self,
            TableCommand.self,
            RelayCommand.self, StormSocketsCommand.self, AttackerPoolCommand.self,
        ])
}

/// An error message for people; the exit code is 1.
struct BenchFailure: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) {
        self.description = description
    }
}
