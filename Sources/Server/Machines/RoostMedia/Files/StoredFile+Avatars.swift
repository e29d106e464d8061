import RoostCore
import RoostRegisters

/// Pictures of profiles and groups are ordinary files. The profile or the group holds its picture itself, beside the
/// account that has uploaded it.
///
/// The end of such a hold is never far away. Before it comes, an owner of the file checks whether the picture is still
/// shown, and prolongs the hold. So nothing has to be undone when a picture is replaced, and no crash in between
/// can lose a picture or keep it for ever.
extension StoredFile {
    /// The longest picture, in bytes. Viewers load it for each person on their screen.
    public static let avatarBytesMax = 1 << 20

    /// Notes that a profile or a group shows the file until this time.
    public mutating func keep(asAvatarOf owner: Address, until: WallTime, at now: WallTime) {
        keep(for: owner.part(.avatar), until: until, at: now)
    }

    /// Whether an account may make the file the picture of a profile or a group: it has uploaded the file, or one of
    /// the two shows it already. A full record may lack the account.
    public func mayBeAvatar(of owner: Address, setBy account: UserName, at now: WallTime) -> Bool {
        let own = [Address(account), Address(account).part(.avatar), owner.part(.avatar)]
        return othersUntil > now || holds.contains { !$0.isDeleted && $0.until > now && own.contains($0.account) }
    }

    /// The profiles and groups that may still show the file, and whose hold ends before this time.
    public func avatarOwners(endingBefore end: WallTime) -> [Address] {
        avatarHolds.filter { $0.until < end }.map { $0.account.whole }
    }

    /// When the first hold of a profile or a group ends.
    var firstAvatarEnd: WallTime { avatarHolds.map(\.until).min() ?? .highest }

    private var avatarHolds: [Hold] {
        holds.filter { !$0.isDeleted && $0.account.text.hasSuffix("/\(StoredKind.avatar.rawValue)") }
    }
}
