import RoostConsensus
import RoostCore

/// A change of a ``HomeMark``. Marks only rise, so any number of nodes may work on one move.
public enum HomeChange: Equatable, Sendable {
    /// Begins a move. Refused if the user has left, or is leaving, for another region.
    case leave(for: ClusterID)
    /// Sets a mark, unless the stored one is later.
    case raise(to: HomeMark)
    /// Keeps the user in this region, if the move is still at this mark.
    case giveUp(HomeMark, stayingIn: ClusterID)
    /// Lets a region create a name, unless an active one came first. For the register ``claim(of:)``.
    case claim(for: ClusterID, retired: [ClusterID])

    /// The register, in the first region, that decides where a new name is created. Names with equal hashes share it,
    /// and so only their first home.
    public static func claim(of whole: Address) -> Address {
        Address(group: GroupID(SHA256.hash64(of: whole.text))).part(.home)
    }

    /// Decides on the stored value.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        let stored: HomeMark? = HomeMark(stored: current)
        guard stored != nil || current.isEmpty else { return .refuse(reason: 2) }
        let next: UInt64 = (stored?.version ?? 0) &+ 1
        switch self {
        case .leave(let target):
            if stored?.region == target, stored?.stage != .arriving { return .keep }
            guard stored?.stage ?? .here == .here else { return .refuse(reason: 1) }
            return .write(HomeMark(version: next, region: target, stage: .leaving).encode())
        case .raise(let mark):
            return stored?.precedes(mark) ?? true ? .write(mark.encode()) : .keep
        case .giveUp(let mark, let home):
            guard stored == mark, mark.stage == .leaving else { return .keep }
            return .write(HomeMark(version: next, region: home, stage: .staying).encode())
        case .claim(let region, let retired):
            if let stored, !retired.contains(stored.region) { return .keep }
            return .write(HomeMark(version: next, region: region, stage: .here).encode())
        }
    }
}
