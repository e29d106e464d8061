/// Identifies a data directory, and so a node: created with the directory, stored in it, never reused.
public typealias NodeID = UniqueID

/// Identifies a cluster: created once by `roost init`.
public typealias ClusterID = UniqueID
