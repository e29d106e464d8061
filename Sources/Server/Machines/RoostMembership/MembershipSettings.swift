import RoostCore

/// The timing of the gossip protocol. Unless noted, the defaults are those of HashiCorp's memberlist for a local
/// network, with which Lifeguard (arXiv 1707.00788) was measured.
public struct MembershipSettings: Equatable, Sendable {
    /// The length of a probe round. One member is probed in each, so a node's traffic does not grow with the cluster.
    public var probeInterval = TimeSpan.seconds(1)
    /// The time from a ping to the indirect probes: many round trips within a data centre. The indirect probes have the
    /// rest of the interval.
    public var probeTimeout = TimeSpan.milliseconds(500)
    /// The time from a ping on behalf of another node to the nack: four fifths of the timeout, so that the nack arrives
    /// within the asker's interval.
    public var nackDelay = TimeSpan.milliseconds(400)
    /// The number of nodes that are asked to ping a silent member. Three paths rarely fail by chance at once.
    public var indirectProbes = 3
    /// The worst health score. At this score, a node probes eight times slower.
    public var healthScoreMax = 7
    /// The shortest suspicion, in probe intervals times log10 of the member count. A rumour needs that time to reach
    /// the suspect, and the answer to return.
    public var suspicionMultiplier = 4
    /// A suspicion without confirmation lasts this many times longer: the accuser itself may be at fault.
    public var suspicionMaxMultiplier = 6
    /// The number of additional accusers that shortens a suspicion to its minimum.
    public var suspicionConfirmations = 2
    /// The time between two gossip rounds while there is news, which reaches a thousand members in about two seconds.
    public var gossipInterval = TimeSpan.milliseconds(200)
    /// The number of members that receive news in one round.
    public var gossipFanOut = 3
    /// Each rumour is sent this many times, multiplied by the number of digits of the member count.
    public var retransmitMultiplier = 4
    /// The time between attempts to reach the seeds while the node knows no other node.
    public var contactIntervalAlone = TimeSpan.seconds(1)
    /// The time between attempts to reach silent seeds and dead ring members, which heal a partition. Each attempt
    /// sends one small datagram to at most ``gossipFanOut`` of them.
    public var contactInterval = TimeSpan.seconds(10)
    /// The shortest time between reads of another member's whole list, used after a list with news. Many nodes that
    /// start together send their rumours before they know each other.
    public var listIntervalMin = TimeSpan.seconds(1)
    /// The longest time between such reads. While there is no news, the time doubles up to this value.
    public var listIntervalMax = TimeSpan.seconds(30)
    /// How long to wait for one page of a list.
    public var pageTimeout = TimeSpan.milliseconds(500)
    /// How many times a page is requested.
    public var pageAttempts = 3
    /// How long to remember a dead node outside of the ring: longer than any rumour about it spreads.
    public var deadRetention = TimeSpan.seconds(60)

    /// Creates the default settings.
    public init() {}
}
