import RoostAPI
import RoostRegisters

/// Says that the cluster is one of several regions. A backup has this record, but not the ring.
///
/// A restored region stays closed until it is linked. Alone, it would say that the people of the other regions do not
/// exist, and devices would give up the messages that wait for them.
struct RegionNote: ClusterRecord {
    static let kind: StoredKind = .regionNote

    let name: String
}

/// Says that a restored region has its whole backup, so that a link may open it.
struct FilledMark: ClusterRecord {
    static let kind: StoredKind = .filled
}
