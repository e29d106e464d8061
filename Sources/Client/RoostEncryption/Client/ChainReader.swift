import RoostCore

/// Finds out from answers which chain the server has. One that continues differently is read again from its start.
struct ChainReader: Equatable, Sendable {
    /// The chains that are read again, as far as they have arrived.
    private var partial: [UserName: DeviceChain] = [:]

    /// The first entry to ask for.
    func start(after known: DeviceChain) -> Int { (partial[known.user] ?? known).entries.count }

    mutating func forget(_ user: UserName) { partial[user] = nil }

    /// The server's chain, with checked entries; `nil` if another request is necessary.
    mutating func take(_ answer: KeysAnswer, known: DeviceChain) throws(Refused) -> DeviceChain? {
        if let begun = partial.removeValue(forKey: known.user) { return try readOn(begun, answer, known: known) }
        guard answer.from <= known.entries.count else { throw Refused(.chain, "the server has left out entries") }
        let new: ArraySlice<[UInt8]> = answer.entries.dropFirst(known.entries.count - answer.from)
        let joint: [UInt8] = new.first.map { Array($0.prefix(known.head.count)) } ?? answer.head ?? known.head
        if joint == known.head || known.entries.isEmpty { return try known.appending(new) }
        if new.isEmpty, let length = known.heads.firstIndex(of: joint), length > 0 {
            var shorter: DeviceChain = DeviceChain(user: known.user)
            try shorter.restore(Array(known.entries.prefix(length)), forgotten: 0)
            return shorter
        }
        partial[known.user] = DeviceChain(user: known.user)
        return nil
    }

    private mutating func readOn(
        _ begun: DeviceChain, _ answer: KeysAnswer, known: DeviceChain
    ) throws(Refused) -> DeviceChain? {
        let chain: DeviceChain = try begun.appending(answer.entries)
        guard chain.identity == known.identity else { throw Refused(.chain, "the chain has another identity") }
        guard answer.entries.isEmpty || chain.entries.count >= answer.length else {
            partial[known.user] = chain
            return nil
        }
        // The keys of removed devices must stay forgotten.
        return chain.continues(known) ? try known.appending(chain.entries.dropFirst(known.entries.count)) : chain
    }
}
