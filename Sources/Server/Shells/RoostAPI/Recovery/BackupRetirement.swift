import RoostCore
import RoostFiles
import RoostMedia
import RoostRegisters
import RoostTransport

/// Changes the chat backups of an account. What a change takes away goes to the ``RetiredBackups`` first.
struct BackupRetirement: Sendable {
    let registers: any RegisterService
    let user: UserName

    private var address: Address { Address(user).part(.retired) }

    /// Those whose time is not over.
    func retired() async throws(Denial) -> RetiredBackups {
        try Self.decode(try await registers.perform(.read(address)).value())
    }

    /// Until when a file must stay; 0 if no retired backup needs it. The name may be free, and then has no home.
    func needs(_ file: FileID) async throws(Denial) -> WallTime {
        if try await AccountAccess(registers: registers).account(named: user) != nil {
            return try await retired().needs(file)
        }
        var end: WallTime = 0
        for region in registers.everywhere {
            guard try await !region.isFenced(user) else { continue }
            end = max(end, try await BackupRetirement(registers: region, user: user).retired().needs(file))
        }
        return end
    }

    /// Also true if that cannot be read.
    func mayNeed(_ file: FileID) async -> Bool {
        do throws(Denial) { return try await needs(file) > 0 } catch { return true }
    }

    /// `change` runs again after a conflict.
    @discardableResult
    func update(_ change: (inout ChatBackups) -> Void) async throws -> ChatBackups {
        let value: [UInt8] = try await registers.update(ChatBackups.address(of: user)) { stored in
            let before: ChatBackups = try ChatBackups(stored: stored)
            var after: ChatBackups = before
            change(&after)
            let (removed, overwritten): ([ChatBackups.Backup], [ChatBackups.Backup]) = before.losses(in: after)
            try await retire(removed, overwritten: overwritten)
            return after.encode()
        }
        return try ChatBackups(stored: value)
    }

    /// Call it before the chain or the account ends. The backups also stay in their list.
    func retireAll() async throws(Denial) {
        try await retire(try await registers.chatBackups(of: user).backups, overwritten: [])
    }

    /// For an account whose code has ended.
    func removeAll() async throws(Denial) {
        try await retireAll()
        try await registers.empty(.backup, of: user)
    }

    private func retire(_ removed: [ChatBackups.Backup], overwritten: [ChatBackups.Backup]) async throws(Denial) {
        guard !removed.isEmpty || !overwritten.isEmpty,
            let keys = try await KeyAccess(registers: registers).keys(of: user)
        else { return }
        do {
            _ = try await registers.update(address) { stored in
                var all: RetiredBackups = try Self.decode(stored)
                let now: WallTime = WallClock.now
                let due: [ChatBackups.Backup] =
                    removed + overwritten.filter { !all.hasRecent($0, chain: keys.chain, at: now) }
                guard !due.isEmpty else { return stored }
                let chain: [ChainEntry] = try await entries(of: keys)
                for backup in due { all.add(backup, chain: keys.chain, entries: chain, at: now) }
                return all.encode()
            }
        } catch {
            throw error as? Denial ?? .internalError
        }
    }

    private func entries(of keys: PublishedKeys) async throws(Denial) -> [ChainEntry] {
        var all: [ChainEntry] = []
        do throws(Denial) {
            for start in stride(from: 0, to: keys.length, by: ChainPage.entryCount) {
                all += try await KeyAccess(registers: registers).entries(of: user, keys, from: start)
            }
        } catch {
            // A damaged page must not prevent the new identity that mends it.
            guard error == .internalError else { throw error }
        }
        return all
    }

    private static func decode(_ stored: [UInt8]) throws(Denial) -> RetiredBackups {
        var all: RetiredBackups = try coded(RetiredBackups(stored: stored))
        all.expire(at: ExpiryClock.now)
        return all
    }
}
