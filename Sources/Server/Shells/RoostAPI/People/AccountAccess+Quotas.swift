import RoostCore
import RoostMedia
import RoostRegisters
import RoostTransport

/// The limits that are counted over a day, in a register of the account.
extension AccountAccess {
    /// Throws if the account has no room for a file of this length. Counts nothing.
    func checkUpload(of bytes: Int, by name: UserName, limit: Int) async throws(Denial) {
        guard try await quotas(of: name).allowsUpload(of: bytes, limit: limit, at: WallClock.now) else {
            throw .mediaQuota
        }
    }

    /// Counts an upload that is about to be completed. Throws if the account has no room for it.
    func countUpload(_ token: UploadToken, _ terms: UploadTerms, limit: Int) async throws(Denial) {
        let use = QuotaChange.upload(id: token.secret.low, bytes: terms.length, limit: limit, at: WallClock.now)
        guard try await change(quotasOf: terms.account, use) else { throw .mediaQuota }
    }

    /// Counts a change of the stored chain that ends with this entry. Throws if the device has made too many.
    func countChange(_ entry: ChainEntry, of stored: PublishedKeys, cost: Int, by caller: Caller) async throws(Denial) {
        guard let rate = limits.rate(of: .chain) else { return }
        // With the chain's number, because an earlier identity can be begun again.
        let id = entry.hash.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) } ^ stored.chain
        let now = WallClock.now
        let use = QuotaChange.chain(
            id: id, caller.device, among: caller.account.devices.map(\.id), cost: cost, rate, at: now)
        guard try await !change(quotasOf: caller.name, use) else { return }
        let wait = try await quotas(of: caller.name).chainWait(of: caller.device, cost: cost, rate: rate, at: now)
        throw limits.refusal(.chain, for: wait ?? rate.interval)
    }

    /// Returns false if too little of the quota is left.
    @discardableResult
    func change(quotasOf name: UserName, _ change: QuotaChange) async throws(Denial) -> Bool {
        let answer = await registers.carryOut(.change(Address(name).part(.quotas), .quota(change)))
        guard answer != .refused(reason: QuotaChange.Refusal.usedUp.rawValue) else { return false }
        _ = try answer.value()
        return true
    }

    private func quotas(of name: UserName) async throws(Denial) -> Quotas {
        let value = try await registers.perform(.read(Address(name).part(.quotas))).value()
        return try coded(Quotas(decoding: value))
    }
}
