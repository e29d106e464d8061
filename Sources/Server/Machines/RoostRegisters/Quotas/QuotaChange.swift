import RoostConsensus
import RoostCore

/// A use of an account's ``Quotas``, as a value that can be sent and retried. Uses with the same id count once.
public enum QuotaChange: RegisterChange, Equatable, Sendable {
    /// Count a file against the bytes of a day.
    case upload(id: UInt64, bytes: Int, limit: Int, at: WallTime)
    /// Count changes of the chain by one of the account's devices.
    case chain(id: UInt64, DeviceID, among: [DeviceID], cost: Int, Rate, at: WallTime)

    /// Why a change was refused. The raw value goes through the register.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// Too little of the quota is left.
        case usedUp = 1
        /// The stored quotas could not be read.
        case unreadable = 2
    }

    /// Decides on the stored quotas; empty bytes mean that nothing was used.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        var quotas: Quotas
        do throws(ByteReaderError) {
            quotas = try Quotas(decoding: current)
        } catch {
            return .refuse(reason: Refusal.unreadable.rawValue)
        }
        let usedUp = RegisterDecision.refuse(reason: Refusal.usedUp.rawValue)
        switch self {
        case .upload(let id, let bytes, let limit, let now):
            guard !quotas.hasCounted(id) else { return .keep }
            guard quotas.allowsUpload(of: bytes, limit: limit, at: now) else { return usedUp }
            quotas.countUpload(id, bytes: bytes, at: now)
        case .chain(let id, let device, let devices, let cost, let rate, let now):
            guard !quotas.hasCounted(id) else { return .keep }
            guard quotas.chainWait(of: device, cost: cost, rate: rate, at: now) == nil else { return usedUp }
            quotas.countChain(id, of: device, among: devices, cost: cost, rate: rate, at: now)
        }
        return .write(quotas.encode())
    }
}
