/// The number of a set of formats: on disk, in gossip and on links between nodes. A release that changes one of them
/// takes the next number.
public typealias ClusterVersion = UInt8

extension EpochRecord {
    /// The versions that this program supports: its own and the one before.
    public static let supportedVersions: ClosedRange<ClusterVersion> = 5...6

    /// From this version on, groups and invitations can hold signatures.
    public static let groupSignaturesVersion: ClusterVersion = 6
}
