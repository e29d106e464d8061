import RoostCore
import RoostRegisters

/// A region's copy of another region's file is an ordinary file with shorter holds.
extension StoredFile {
    /// How long a region keeps a copy.
    public static let copyLifetime: TimeSpan = .days(3)

    /// A deleted hold of this address marks a copy, and keeps nothing.
    private static let copyMark: Address = Address(group: 0).part(.fileCopy)

    /// Whether the file came from another region.
    public var isCopy: Bool { holds.contains { $0.account == StoredFile.copyMark } }

    /// The record for a copy that is made now. It never outlives the original.
    public func copy(at now: WallTime) -> StoredFile {
        let end: WallTime = min(keptUntil, now + StoredFile.copyLifetime)
        var copy: StoredFile = ending(by: end)
        copy.merge(Hold(address: StoredFile.copyMark, since: now, until: end, isDeleted: true))
        return copy
    }
}
