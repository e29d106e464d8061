import Logging
import RoostAPI
import RoostAdmin
import RoostCore
import RoostMembership
import RoostRing
import ServiceLifecycle

/// Ends the logins that are older than `oidc-login-seconds`. Each owner of a slot does so, and none waits for another.
struct LoginExpiry: Service {
    let logins: SignOnLogins
    let directory: AccountDirectory
    let control: ControlShell
    let loginSeconds: Int

    func run() async throws {
        let rounds: Task<Void, any Error> = Task.detached {
            // The first round comes early, so that frequent restarts prolong no login. The others are rare, because
            // each one loads the idle accounts.
            var pause: Int = 10
            while true {
                try await Task.sleep(for: .seconds(min(max(loginSeconds / 20, 1), pause)))
                pause = await sweep() ? .max : min(pause, loginSeconds) * 2
            }
        }
        try await keep([rounds])
    }

    /// Returns whether it has seen all accounts.
    private func sweep() async -> Bool {
        guard let record = await control.record() else { return false }
        let ring: RingTable = RingTable(record)
        guard ring.restoration?.isUnderWay != true else { return false }
        var failures: Int = 0
        for slot in (0..<record.slotCount.value).map({ Slot($0) })
        where ring.owners(of: slot).current.contains(control.local.id) {
            guard !Task.isCancelled else { return false }
            do {
                try await logins.endOld(in: slot, of: directory)
            } catch {
                failures += 1
            }
        }
        guard failures > 0 else { return true }
        control.logger.warning("old logins may last until the next round", metadata: ["slots": "\(failures)"])
        return false
    }
}
