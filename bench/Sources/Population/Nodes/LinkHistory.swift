/// What a node's log lines say about its links.
///
/// `link down` alone is no fault, because the peer may have been stopped. A link has broken if it comes up a second
/// time between the same two processes.
struct LinkHistory {
    private(set) var breaks = 0
    /// The peers whose link is up at the end.
    private(set) var peers: Set<Substring> = []

    init(log: String) {
        var met: Set<[Substring]> = []
        for line in log.split(separator: "\n") {
            func field(_ name: String) -> Substring { line.split(separator: " ").first { $0.hasPrefix(name) } ?? "" }
            if line.hasPrefix("cluster/launch") {
                (met, peers) = ([], [])
            } else if line.contains(": link up") {
                if !met.insert([field("node="), field("boot=")]).inserted { breaks += 1 }
                peers.insert(field("node="))
            } else if line.contains(": link down") {
                peers.remove(field("node="))
            }
        }
    }
}
