import Foundation

/// How the nodes of a cluster are set up. The default is loopback and the ordinary disk.
package struct ClusterPlan: Sendable {
    /// The `roost` program.
    package let roost: String
    /// The network in which each node gets its own host; `nil` for loopback. The cluster closes it at its end.
    package var network: Network?
    /// The form in which nodes on hosts get the addresses of the others.
    package var addressing: Network.Addressing = .ipv4
    /// Whether nodes on hosts listen on all interfaces, with the default admin port.
    package var listensEverywhere: Bool = false
    /// The seconds by which the clock of the host with this number is ahead.
    package var clockAhead: @Sendable (Int) -> Int = { _ in 0 }
    /// The sizes of the small disks of the first nodes, in MiB.
    package var smallDisks: [Int] = []
    /// Whether the cluster key also encrypts the logs.
    package var encryptsLogs: Bool = false
    /// The number of the first node and its host.
    package var firstHost: Int = 1
    /// The cluster key of another cluster; `nil` for a new one.
    package var keyFile: URL?
    /// Seeds besides the nodes' own addresses.
    package var seeds: [String] = []
    /// Further arguments of each node.
    package var settings: [String] = []

    /// Creates the default plan for this program.
    package init(roost: String) {
        self.roost = roost
    }
}
