import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Keeps the chain of a deleted account beyond the release of its name, and shows it to the readers of its messages.
struct FormerKeys: Sendable {
    private static let devicesMax: Int = 16

    let name: UserName
    let registers: any RegisterService

    /// The chain that a release must keep; `nil` if there is none, or if it is too long or lacks a page.
    func presentChain() async throws(Denial) -> FormerChains.Chain? {
        guard let keys = try await KeyAccess(registers: registers).keys(of: name),
            keys.length <= FormerChains.entriesMax
        else { return nil }
        var entries: [ChainEntry] = []
        for number in 0..<keys.pages {
            let value: [UInt8] = try await registers.perform(.read(Address(name).chainPage(number))).value()
            guard case .success(let page) = Result(catching: { try ChainPage(decoding: value) }),
                page.chain == keys.chain
            else { return nil }
            entries += page.entries
        }
        let releasedAt: WallTime = try await AccountAccess(registers: registers).releaseTime(of: name) ?? 0
        return FormerChains.Chain(releasedAt: releasedAt, entries: entries + keys.recent)
    }

    /// The release before a deleted account. One that has begun has raised the `mark`, but has first kept the chain.
    func release(before keys: PublishedKeys, _ mark: WallTime) async throws(Denial) -> WallTime? {
        guard keys.length <= FormerChains.entriesMax else { return nil }
        let kept: FormerChains.Chain? = try await chains(in: registers).chains.first { $0.identity == keys.identity }
        let time: WallTime = kept?.releasedAt ?? mark
        return time > 0 ? time : nil
    }

    /// The answer to `?formerDevices=`. It counts as no lookup: without the id of a device it says nothing of the name.
    func shown(toReaderOf list: Substring) async throws(Denial) -> KeyResources.Keys {
        let texts: [Substring] = list.split(separator: ",", omittingEmptySubsequences: false)
        let devices: [DeviceID] = texts.compactMap { DeviceID(String($0)) }
        guard devices.count == texts.count, devices.count <= FormerKeys.devicesMax else {
            throw .badRequest("formerDevices has the ids of 1 to \(FormerKeys.devicesMax) devices, with commas between")
        }
        // The present holder's messages must not wait for the other regions.
        let present: PublishedKeys? = try await KeyAccess(registers: registers).keys(of: name)
        // The id of a recovery code is short enough to guess, and a code writes no message.
        let writers: [DeviceID] = devices.filter { !$0.isRecoveryCode }
        let others: [DeviceID] = writers.filter {
            present?.device($0) == nil && present?.formerDevices.contains($0) != true
        }
        var found: FormerChains.Chain?
        if !others.isEmpty, try await !hasFirstHolder() { found = try await self.chain(naming: others) }
        if found == nil, others != writers, let present { found = try await chainIfDeleted(present) }
        guard let chain = found else { throw .noKeys }
        return KeyResources.Keys(
            user: name.text, identity: Data(chain.identity), head: chain.entries.last.map { Data($0.hash) },
            length: chain.entries.count, from: 0, entries: chain.entries.map { Data($0.bytes) }, prekeys: [],
            deleted: true, releasedAtMs: chain.releasedAt > 0 ? chain.releasedAt.milliseconds : nil, proofs: nil)
    }

    /// A reader with an earlier holder's chain asks from its end, and gets `UNKNOWN_USER` if this one is no longer.
    private func chainIfDeleted(_ keys: PublishedKeys) async throws(Denial) -> FormerChains.Chain? {
        guard try await AccountAccess(registers: registers).account(named: name)?.isPerson != true,
            let chain = try await presentChain(), chain.identity == keys.identity
        else { return nil }
        let releasedAt: WallTime = try await release(before: keys, chain.releasedAt) ?? 0
        return FormerChains.Chain(releasedAt: releasedAt, entries: chain.entries)
    }

    private func chains(in region: any RegisterService) async throws(Denial) -> FormerChains {
        FormerChains(stored: try await region.perform(.read(Address(name).part(.former))).value())
    }

    private func hasFirstHolder() async throws(Denial) -> Bool {
        let access: AccountAccess = AccountAccess(registers: registers)
        guard try await access.account(named: name)?.isPerson == true else { return false }
        return try await access.releaseTime(of: name) == nil
    }

    /// A free name has no home, and its next holder may live in another region. A silent one may have the chain.
    private func chain(naming devices: [DeviceID]) async throws(Denial) -> FormerChains.Chain? {
        var failure: Denial?
        var oldest: FormerChains.Chain?
        for region in registers.everywhere {
            do throws(Denial) {
                if try await region.isFenced(name) { continue }
                guard let chain = try await chains(in: region).first(naming: devices) else { continue }
                if chain.releasedAt == 0 { return chain }
                if chain.releasedAt < oldest?.releasedAt ?? WallTime.highest { oldest = chain }
            } catch {
                failure = error
            }
        }
        if oldest == nil, let failure { throw failure }
        return oldest
    }
}
