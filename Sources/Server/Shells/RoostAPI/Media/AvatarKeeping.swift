import RoostCore
import RoostFiles
import RoostMedia
import RoostRegisters
import RoostRing
import RoostTransport

/// Keeps the pictures of profiles and groups, which are files like any other.
struct AvatarKeeping: Sendable {
    /// `nil` on a node without media.
    let media: (any MediaService)?
    let access: AccountAccess

    /// The first hold of a picture ends after this time. The owners of the file prolong it when they see that the
    /// picture is shown. So nobody can keep many files by showing one after the other.
    private static let firstHold = TimeSpan.days(2)

    /// Keeps a picture that is about to be shown. Throws if the account has not uploaded such a file, or if it is too
    /// long. Other references, which only clients understand, need no file.
    func keep(_ avatar: AvatarID, for owner: Address, by account: UserName) async throws(Denial) {
        guard let media, let file = FileID(avatar.text) else { return }
        let found = await media.ask(.find(file), goal: .one)
        guard case .file(var record) = found.accepted.first?.answer.answer else { throw found.fileError }
        guard record.length <= StoredFile.avatarBytesMax else {
            throw Denial(
                .tooLarge, .mediaTooLarge, "a picture has at most \(StoredFile.avatarBytesMax) bytes: shrink it")
        }
        let now = WallClock.now
        // The upload of the name's former holder does not count.
        let released: WallTime? = try await access.handoverTime(of: account)
        func isOwn(_ record: StoredFile) -> Bool {
            var present: StoredFile = record
            if let released { present.endHolds(of: account, releasedAt: released, at: now) }
            return present.mayBeAvatar(of: owner, setBy: account, at: now)
        }
        if !isOwn(record) {
            // This owner may have missed the upload.
            let others = await media.ask(.find(file), goal: .quorum)
            if let known = others.record { record.merge(known) }
            guard isOwn(record) else {
                guard others.end == .reached else { throw others.fileError }
                throw Denial(.missing, .mediaGone, "you have not uploaded this picture: upload it first")
            }
        }
        record.keep(asAvatarOf: owner, until: now + AvatarKeeping.firstHold, at: max(now, released ?? 0))
        let kept = await media.ask(.copy(file, record), goal: .quorum)
        guard kept.end == .reached else { throw kept.error }
    }

    /// Deletes the picture of an account that is being deleted. If that fails, it goes with the account's other files,
    /// see ``DeletedHolders``.
    func end(for account: Account) async {
        guard let media, let file = FileID(account.profile.avatar.text),
            var record = await media.ask(.find(file), goal: .quorum).record
        else { return }
        let now = WallClock.now
        record.endHolds(of: account.name, sparingBackup: true, at: now)
        _ = await media.ask(.copy(file, record), goal: .quorum)
        // Only this request reaches the object in a bucket.
        _ = await media.ask(.delete(file, by: account.name, at: now), goal: .quorum)
    }
}

extension CallResult where Answer == MediaReply {
    /// What the nodes that have a file know of it together.
    package var record: StoredFile? {
        var merged: StoredFile?
        for vote in accepted {
            guard case .file(var record) = vote.answer.answer else { continue }
            if let merged { record.merge(merged) }
            merged = record
        }
        return merged
    }
}

extension RegisterService {
    /// The record of a file, with longer holds of the profiles and groups that still show it as their picture.
    ///
    /// Each hold is checked in the second half of its life. So there are days left if the registers cannot be read.
    /// - Parameters:
    ///   - record: the record.
    ///   - file: the file.
    ///   - lifetime: how long a hold lasts from now on, in milliseconds.
    ///   - now: the time, in milliseconds since 1970.
    /// - Returns: the record, changed or not; `nil` if all holds have run out, as after a stop of weeks, and it is not
    ///   known whether the picture is still shown.
    public func prolonged(
        _ record: StoredFile, of file: FileID, lifetime: TimeSpan, at now: WallTime
    ) async -> StoredFile? {
        var record = record
        var isKnown: Bool = true
        for owner in record.avatarOwners(endingBefore: now + TimeSpan(nanoseconds: lifetime.nanoseconds / 2)) {
            let isShown: Bool? = await shows(file, asAvatarOf: owner)
            if isShown == true { record.keep(asAvatarOf: owner, until: now + lifetime, at: now) }
            if isShown == nil { isKnown = false }
        }
        return isKnown || record.isKept(at: now) ? record : nil
    }

    /// Whether a profile or a group shows this file as its picture; `nil` if its owners cannot be reached.
    private func shows(_ file: FileID, asAvatarOf owner: Address) async -> Bool? {
        guard case .value(let value) = await perform(.read(owner)) else { return nil }
        if owner.isGroup {
            guard let group = Group(stored: value), !group.isDissolved else { return false }
            return FileID(group.avatar.text) == file
        }
        guard case .account(let account?) = AccountAnswer(.value(value)), account.state != .deleted else {
            return false
        }
        return FileID(account.profile.avatar.text) == file
    }
}
