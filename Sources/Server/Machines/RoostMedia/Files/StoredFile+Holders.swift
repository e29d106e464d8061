import RoostCore

/// The holds of accounts, which end with them.
extension StoredFile {
    /// The accounts that keep the file, as their upload or as their picture. One may appear twice.
    public func holders(at now: WallTime) -> [UserName] {
        holds.filter { !$0.isDeleted && $0.until > now }.compactMap { $0.account.whole.user }
    }

    /// Ends the holds of an account and of its profile. A group that shows the file keeps it.
    public mutating func endHolds(of account: UserName, at now: WallTime) {
        for hold in holds where !hold.isDeleted && hold.account.whole == Address(account) {
            merge(Hold(address: hold.account, since: max(now, hold.since), until: hold.until, isDeleted: true))
        }
    }
}
