import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Tells an entry that a restore has lost from a new one. It is stored as JSON in a part of the user, so it follows
/// moves and is in backups. Fields are only added, as optionals.
package struct EntryProofs: Codable, Sendable {
    /// A device that keeps the proofs of a chain's entries, from number `length` on. It cannot take that back.
    private struct Keeper: Codable, Sendable {
        let device: String
        let chain: UInt64
        let length: Int
        let sinceMs: WallTime
    }

    private let secret: Data
    private var keepers: [Keeper] = []

    fileprivate init(secret: [UInt8]) { self.secret = Data(secret) }

    fileprivate static func decode(_ stored: [UInt8]) throws(Denial) -> EntryProofs? {
        stored.isEmpty ? nil : try coded(JSONDecoder().decode(EntryProofs.self, from: Data(stored)))
    }

    /// It covers the effect, but not the place or the signer: in a fork, another device signs a lost removal again.
    package func proof(of entry: ChainEntry, identity: [UInt8]) -> [UInt8] {
        let effect: String = Base64URL.encode(identity + Array(entry.bytes[32..<105]))
        return Array(SHA256.hmac(Array(secret), "Roost 1 accepted entry \(effect)").prefix(18))
    }

    /// The proofs by the verb and the device of their entries; `nil` for none.
    func table(of entries: ArraySlice<ChainEntry>, identity: [UInt8]) -> [String: Data]? {
        var table: [String: Data] = [:]
        for entry in entries {
            table[Data(entry.bytes[32..<41]).base64EncodedString()] = Data(proof(of: entry, identity: identity))
        }
        return table.isEmpty ? nil : table
    }

    /// Whether a device must have the proof of a lost entry with this number.
    func binds(_ device: DeviceID, at index: Int, of keys: PublishedKeys, restoredAt: WallTime) -> Bool {
        guard let keeper = keeper(device, of: keys) else { return false }
        return keeper.length <= index && keeper.sinceMs < restoredAt
    }

    fileprivate func lists(_ device: DeviceID, for keys: PublishedKeys) -> Bool { keeper(device, of: keys) != nil }

    /// Also forgets the devices that have left the account.
    fileprivate mutating func add(_ device: DeviceID, of account: Account, for keys: PublishedKeys) {
        guard !lists(device, for: keys) else { return }
        let others: [String] = account.devices.filter { $0.id != device }.map { String($0.id) }
        keepers.removeAll { !others.contains($0.device) }
        keepers.append(Keeper(device: String(device), chain: keys.chain, length: keys.length, sinceMs: WallClock.now))
    }

    private func keeper(_ device: DeviceID, of keys: PublishedKeys) -> Keeper? {
        keepers.first { $0.device == String(device) && $0.chain == keys.chain }
    }
}

extension KeyAccess {
    func proofs(of name: UserName) async throws(Denial) -> EntryProofs? {
        try EntryProofs.decode(try await registers.perform(.read(Address(name).part(.entryProofs))).value())
    }

    /// Notes that the caller keeps proofs, unless a node of release 0.7 could still show it an entry without one.
    func proofs(keptBy caller: AccountAccess.Caller, for keys: PublishedKeys, random: any PasswordService)
        async throws(Denial) -> EntryProofs?
    {
        let known: EntryProofs? = try await proofs(of: caller.name)
        guard known?.lists(caller.device, for: keys) != true, await registers.provesEntries else { return known }
        do {
            let result: [UInt8] = try await registers.update(Address(caller.name).part(.entryProofs)) { stored in
                // Read after the part, so that the account has every device that is noted.
                guard let account = try await AccountAccess(registers: registers).account(named: caller.name),
                    account.isPerson
                else { return stored }
                var next: EntryProofs = try EntryProofs.decode(stored) ?? EntryProofs(secret: random.randomBytes(32))
                next.add(caller.device, of: account, for: keys)
                return Array(try JSONEncoder().encode(next))
            }
            return try EntryProofs.decode(result)
        } catch {
            // Keys must be readable with full disks too. The device's next request tries again.
            return known
        }
    }
}
