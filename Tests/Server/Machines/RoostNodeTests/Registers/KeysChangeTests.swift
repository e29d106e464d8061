import RoostConsensus
import RoostCore
import RoostRegisters
import Testing

/// Changes to published keys. The entries have no valid signatures: those are checked before.
@Suite struct KeysChangeTests {
    private let user: UserName

    init() throws {
        user = try #require(UserName("alice"))
    }

    private func entry(_ change: UInt8, _ device: DeviceID, after hash: [UInt8]) throws -> ChainEntry {
        try #require(ChainEntry(unsigned: change, device, after: hash))
    }

    private func first() throws -> ChainEntry { try entry(1, 1, after: ChainEntry.start(of: user)) }

    private func apply(_ edit: KeysChange.Edit, to value: [UInt8]) -> RegisterDecision {
        KeysChange(of: user, edit).apply(to: value)
    }

    private func written(_ edit: KeysChange.Edit, to value: [UInt8]) throws -> [UInt8] {
        guard case .write(let new) = apply(edit, to: value) else {
            Issue.record("\(edit) writes nothing")
            return []
        }
        return new
    }

    private func refusal(_ edit: KeysChange.Edit, to value: [UInt8]) -> KeyRefusal? {
        guard case .refuse(let reason) = apply(edit, to: value) else { return nil }
        return KeyRefusal(rawValue: reason)
    }

    @Test func `of two entries at the same place, the first one wins`() throws {
        let first = try first()
        let start = try written(.append([first], at: 0), to: [])
        let (two, three) = (try entry(1, 2, after: first.hash), try entry(1, 3, after: first.hash))
        let value = try written(.append([two], at: 1), to: start)
        #expect(apply(.append([two], at: 1), to: value) == .keep, "a repeated request changes nothing")
        #expect(refusal(.append([three], at: 1), to: value) == .changedMeanwhile)
        #expect(refusal(.append([three], at: 2), to: value) == .changedMeanwhile)
        #expect(refusal(.append([first], at: 1), to: start) == .changedMeanwhile)
        #expect(refusal(.append([], at: 1), to: start) == .changedMeanwhile)
    }

    @Test func `several entries are appended together or not at all`() throws {
        let first = try first()
        let two = try entry(1, 2, after: first.hash)
        let three = try entry(2, 2, after: two.hash)
        let value = try written(.append([first, two, three], at: 0), to: [])
        let keys = try #require(try PublishedKeys(stored: value))
        #expect(keys.length == 3 && keys.devices.map(\.id) == [1] && keys.formerDevices == [2])
        let again = try entry(1, 2, after: three.hash)
        #expect(refusal(.append([again], at: 3), to: value) == .knownDevice)
        #expect(refusal(.append([try entry(2, 1, after: three.hash)], at: 3), to: value) == .lastDevice)
    }

    @Test func `an older prekey does not replace a newer one`() throws {
        func prekey(_ id: UInt8) throws -> Prekey {
            try #require(Prekey([0, 0, 0, id] + [UInt8](repeating: id, count: Prekey.byteCount - 4)))
        }
        let key = [UInt8](repeating: 7, count: 32)
        let start = try written(.append([try first()], at: 0), to: [])
        let value = try written(.putPrekey(try prekey(2), of: 1, signingKey: key), to: start)
        #expect(try PublishedKeys(stored: value)?.device(1)?.prekey == prekey(2))
        #expect(apply(.putPrekey(try prekey(2), of: 1, signingKey: key), to: value) == .keep)
        #expect(refusal(.putPrekey(try prekey(1), of: 1, signingKey: key), to: value) == .oldPrekey)
        #expect(refusal(.putPrekey(try prekey(3), of: 2, signingKey: key), to: value) == .unknownDevice)
        #expect(refusal(.putPrekey(try prekey(3), of: 1, signingKey: key + [0]), to: value) == .unknownDevice)
        #expect(refusal(.putPrekey(try prekey(3), of: 1, signingKey: key), to: []) == .unknownDevice)
    }

    @Test func `only the device that asks for its link gets an answer`() throws {
        func link(_ device: DeviceID, end: WallTime = 5) throws -> DeviceLink {
            let tag = [UInt8](repeating: UInt8(device.rawValue), count: 32)
            return try #require(DeviceLink(device: device, keys: tag + tag, request: tag, endsAt: end))
        }
        let tag = [UInt8](repeating: 8, count: 32)
        let start = try written(.append([try first()], at: 0), to: [])
        #expect(refusal(.answer(2, tag), to: start) == .noLink)
        #expect(refusal(.ask(try link(1)), to: start) == .knownDevice)
        let asked = try written(.ask(try link(2)), to: start)
        #expect(refusal(.answer(3, tag), to: asked) == .noLink)
        let answered = try written(.answer(2, tag), to: asked)
        #expect(try PublishedKeys(stored: answered)?.link?.answer == tag)
        #expect(apply(.ask(try link(2, end: 9)), to: answered) == .keep, "a repeated request keeps answer and time")
        let other = try written(.ask(try link(3)), to: answered)
        #expect(try PublishedKeys(stored: other)?.link == link(3))
    }

    @Test func `a new identity replaces the chain and its prekeys`() throws {
        let value = try written(.append([try first()], at: 0), to: [])
        #expect(apply(.restart(try first()), to: value) == .keep)
        // Another key of the same device.
        var bytes = try first().bytes
        bytes[50] ^= 1
        let other = try #require(ChainEntry(bytes))
        let new = try #require(try PublishedKeys(stored: try written(.restart(other), to: value)))
        #expect(new.chain == 2 && new.identity == other.hash && new.length == 1)
        #expect(refusal(.restart(try entry(1, 2, after: ChainEntry.start(of: user))), to: value) == .badStart)
    }

    @Test func `a chain of 4096 entries fits into its registers`() throws {
        var head = try first()
        var value = try written(.append([head], at: 0), to: [])
        var pages: [ChainPage] = []
        var all = [head]
        for number in 1..<Limits.chainEntriesMax {
            let device = DeviceID(UInt64(2 + (number - 1) / 2))
            head = try entry(number % 2 == 1 ? 1 : 2, device, after: head.hash)
            all.append(head)
            let keys = try #require(try PublishedKeys(stored: value))
            if keys.needsPage {
                let page = try #require(keys.nextPage)
                #expect(page.encode().count <= StoredChange.valueBytesMax)
                pages.append(try ChainPage(decoding: page.encode()))
                value = try written(.dropPage(page, index: keys.pages), to: value)
                #expect(apply(.dropPage(page, index: keys.pages), to: value) == .keep)
            }
            value = try written(.append([head], at: number), to: value)
        }
        let keys = try #require(try PublishedKeys(stored: value))
        #expect(keys.length == Limits.chainEntriesMax && keys.pages == pages.count)
        #expect(value.count <= StoredChange.valueBytesMax)
        #expect(pages.flatMap(\.entries) + keys.recent == all)
        let more = try entry(1, 9999, after: head.hash)
        #expect(refusal(.append([more], at: Limits.chainEntriesMax), to: value) == .full)
    }

    @Test func `a late request does not overwrite the page of a newer chain`() throws {
        let entries = [ChainEntry](repeating: try first(), count: ChainPage.entryCount)
        let (old, new) = (ChainPage(chain: 1, entries: entries), ChainPage(chain: 2, entries: entries))
        guard case .write(let value) = ChainPageChange.put(new).apply(to: old.encode()) else {
            Issue.record("the newer page is not stored")
            return
        }
        #expect(ChainPageChange.put(new).apply(to: value) == .keep)
        #expect(ChainPageChange.put(old).apply(to: value) == .refuse(reason: ChainPageChange.Refusal.outdated.rawValue))
        #expect(ChainPageChange.clear.apply(to: value) == .write([]))
        #expect(ChainPageChange.clear.apply(to: []) == .keep)
    }

    @Test func `damaged values are not changed`() throws {
        #expect(refusal(.append([try first()], at: 0), to: [1, 2, 3]) == .unreadable)
        let page = ChainPage(chain: 1, entries: [ChainEntry](repeating: try first(), count: ChainPage.entryCount))
        #expect(
            ChainPageChange.put(page).apply(to: [1, 2, 3])
                == .refuse(reason: ChainPageChange.Refusal.unreadable.rawValue))
    }
}
