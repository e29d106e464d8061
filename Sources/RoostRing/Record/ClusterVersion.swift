/// The number of a set of formats: on disk, in gossip and on links between nodes. A release that changes one of them
/// takes the next number.
public typealias ClusterVersion = UInt8

extension EpochRecord {
    /// The versions that this program supports: its own and the one before.
    ///
    /// Versions 4 and 5 have the same formats. The first release supports both, so that tests can upgrade to it.
    public static let supportedVersions: ClosedRange<ClusterVersion> = 4...5
}
