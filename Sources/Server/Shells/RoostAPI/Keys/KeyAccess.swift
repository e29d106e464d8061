import RoostCore
import RoostRegisters

/// Reads and changes the public keys that users have published.
package struct KeyAccess: Sendable {
    let registers: any RegisterService

    package init(registers: any RegisterService) { self.registers = registers }

    /// The keys of a user; `nil` if there are none.
    package func keys(of name: UserName) async throws(Denial) -> PublishedKeys? {
        try keys(in: await registers.perform(.read(Address(name).part(PublishedKeys.part))))
    }

    /// The keys of a user who is about to change them. If there are many recent entries, the oldest are moved to a page
    /// first, so the register always has room.
    func keysToChange(of name: UserName) async throws(Denial) -> PublishedKeys? {
        var move = PageMove(of: name)
        var request = move.first
        while true {
            let answer: RegisterAnswer = await registers.carryOut(request)
            switch try coded(move.answered(answer)) {
            case .ask(let next): request = next
            case .ended(let keys): return keys
            case .failed(let answer): return try keys(in: answer)
            case .overtaken: throw .changedMeanwhile
            }
        }
    }

    /// Changes the keys of a user and returns the new ones.
    @discardableResult
    func change(_ name: UserName, _ edit: KeysChange.Edit) async throws(Denial) -> PublishedKeys? {
        let address = Address(name).part(PublishedKeys.part)
        return try keys(in: await registers.carryOut(.change(address, .keys(KeysChange(of: name, edit)))))
    }

    /// Tells all gateways of a chain that is stored already. `carryOut` would skip this, because it changes nothing.
    func announceIdentity(of name: UserName, first: ChainEntry) async throws(Denial) {
        let change = KeysChange(of: name, .restart(first))
        _ = try keys(in: await registers.perform(.change(Address(name).part(PublishedKeys.part), .keys(change))))
    }

    /// Up to 64 entries of a chain, from this number on.
    func entries(
        of name: UserName, _ keys: PublishedKeys, from index: Int
    ) async throws(Denial) -> ArraySlice<ChainEntry> {
        let (number, offset) = index.quotientAndRemainder(dividingBy: ChainPage.entryCount)
        guard number < keys.pages else {
            return keys.recent.dropFirst(index - keys.pages * ChainPage.entryCount).prefix(ChainPage.entryCount)
        }
        let value: [UInt8] = try await registers.perform(.read(Address(name).chainPage(number))).value()
        let page: ChainPage = try coded(ChainPage(decoding: value))
        guard page.chain == keys.chain else { throw .changedMeanwhile }
        return page.entries[offset...]
    }

    private func keys(in answer: RegisterAnswer) throws(Denial) -> PublishedKeys? {
        let value = try answer.value { KeyRefusal(rawValue: $0).map { Denial($0) } ?? .internalError }
        return try coded(PublishedKeys(stored: value))
    }
}
