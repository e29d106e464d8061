import RoostCore
import RoostPush
import RoostRegisters

extension RegisterService {
    /// Changes a register by compare and swap, and returns the new value. `change` runs again after a conflict.
    public func update(_ address: Address, _ change: ([UInt8]) async throws -> [UInt8]) async throws -> [UInt8] {
        // Enough for all devices of an account at once.
        for _ in 0...Limits.devicesMax {
            let old = try await perform(.read(address)).value()
            let new = try await change(old)
            guard new != old else { return old }
            let answer = await carryOut(.change(address, .replace(old, with: new)))
            if case .refused = answer { continue }
            return try answer.value()
        }
        throw Denial.changedMeanwhile
    }

    /// Changes a user's push subscriptions, and removes those that have lost their device.
    public func updateSubscriptions(of user: UserName, _ change: (inout SubscriptionList) -> Void) async throws {
        _ = try await update(SubscriptionList.address(of: Address(user))) { stored in
            // Read after the list, so that the account knows every device that the list does.
            let account = try await AccountAccess(registers: self).account(named: user)
            var list = SubscriptionList(stored: stored)
            change(&list)
            list.entries.removeAll { account?.tokenMark(of: $0.device) != $0.tokenMark }
            return list.encode()
        }
    }
}
