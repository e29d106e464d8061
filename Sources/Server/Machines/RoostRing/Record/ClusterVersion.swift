/// The number of a set of formats: on disk, in gossip and on links between nodes. A release that changes one of them
/// takes the next number.
public typealias ClusterVersion = UInt8

extension EpochRecord {
    /// The versions that this program speaks on links: its own and at least the two before.
    public static let supportedVersions: ClosedRange<ClusterVersion> = 6...10

    /// The version of the first release. A program reads the stored data of every version from this one to its own.
    public static let oldestStoredVersion: ClusterVersion = 5

    /// From this version on, groups and invitations can hold signatures.
    public static let groupSignaturesVersion: ClusterVersion = 6

    /// From this version on, idle accounts leave the memory, and owners compare and copy only what differs.
    public static let scaleVersion: ClusterVersion = 7

    /// From this version on, the record can hold a ``Restoration``.
    public static let restorationVersion: ClusterVersion = 8

    /// From this version on, the record can list regions.
    public static let regionsVersion: ClusterVersion = 9

    /// From this version on, a group can keep a backlog for members in a region that is cut off.
    public static let backlogVersion: ClusterVersion = 10

    /// From this version on, the members can form ``Islands``.
    public static let islandsVersion: ClusterVersion = 10

    /// From this version on, a group's owners tell its sequencer the hashes of the waiting messages.
    public static let waitingHashesVersion: ClusterVersion = 10
}
