import RoostCore

/// The holds of accounts, which end with them.
extension StoredFile {
    /// The accounts that keep the file, as their upload or as their picture. One may appear twice.
    public func holders(at now: WallTime) -> [UserName] {
        holds.filter { !$0.isDeleted && $0.until > now }.compactMap { $0.account.whole.user }
    }

    /// Ends the holds of an account and of its profile. A group that shows the file keeps it.
    public mutating func endHolds(of account: UserName, sparingBackup: Bool = false, at now: WallTime) {
        for hold in openHolds(of: account, sparingBackup: sparingBackup) {
            merge(Hold(address: hold.account, since: max(now, hold.since), until: hold.until, isDeleted: true))
        }
    }

    /// Ends the holds of a name's former holders. Those of the next one stay, also if only another owner knows them.
    public mutating func endHolds(
        of name: UserName, releasedAt time: WallTime, sparingBackup: Bool = false, at now: WallTime
    ) {
        // A release in the future comes from a wrong clock, and would take the files of the new holder.
        guard time <= now else { return }
        for hold in openHolds(of: name, sparingBackup: sparingBackup) where hold.since < time {
            merge(Hold(address: hold.account, since: hold.since, until: hold.until, isDeleted: true))
        }
    }

    /// Keeps what a name's holders have uploaded since a time until its end, whoever has the name afterwards.
    public mutating func protectUpload(of name: UserName, since time: WallTime) {
        for hold in holds where hold.account == Address(name) && !hold.isDeleted && hold.since >= time {
            merge(StoredFile(length: length, digests: digests, keptUntil: hold.until))
        }
    }

    private func openHolds(of name: UserName, sparingBackup: Bool) -> [Hold] {
        let spared: Address? = sparingBackup ? ChatBackups.address(of: name) : nil
        return holds.filter { !$0.isDeleted && $0.account.whole == Address(name) && $0.account != spared }
    }
}
