/// A queue of limited length that serves its clients in turn.
///
/// A client with many requests does not delay the first request of another one. Clients that were served less often
/// lately go first, so someone who comes once does not wait behind many who come again and again. When the queue is
/// full, the last request of the client with the most is removed. So a client with many requests cannot displace one
/// with fewer.
public struct FairQueue<Client: Equatable & Sendable, Element: Sendable>: Sendable {
    private struct Entry: Sendable {
        let client: Client
        let element: Element
        /// The round in which the entry is due. Entries of the same round keep their order.
        let turn: UInt64
    }

    /// The maximum number of elements.
    public let countMax: Int
    /// The entries in order of arrival. The queue is short enough for a linear search.
    private var entries: [Entry] = []
    private var turn: UInt64 = 0
    /// The clients of the latest elements, for ``servedMax`` elements.
    private var served: [Client] = []
    private var proven: [Client] = []
    private var isTurnOfProven = true

    /// How many served elements are remembered.
    private static var servedMax: Int { 64 }

    /// Creates an empty queue for at most `countMax` elements.
    public init(countMax: Int) {
        self.countMax = countMax
    }

    /// The number of waiting elements.
    public var count: Int { entries.count }

    /// Adds an element for a client. Returns the element that was removed to make room, which may be the new one.
    public mutating func add(_ element: Element, of client: Client) -> Element? {
        let last = entries.last { $0.client == client }
        entries.append(Entry(client: client, element: element, turn: (last?.turn ?? turn) + 1))
        guard entries.count > countMax else { return nil }
        // Among clients with the same number the newest element goes, but half of the places are for proven ones.
        let isProven: [Bool] = entries.map { proven.contains($0.client) }
        let sparesProven: Bool = isProven.count { $0 } <= countMax / 2
        let ranks: [(Int, Int, Int)] = entries.indices.map {
            (length(of: $0), sparesProven && isProven[$0] ? 0 : 1, $0)
        }
        return ranks.max { $0 < $1 }.map { entries.remove(at: $0.2).element }
    }

    /// Notes whether a client's last request was proper. Such clients get every second turn, however many others wait.
    public mutating func setProven(_ client: Client, _ isProven: Bool) {
        proven.removeAll { $0 == client }
        if isProven { proven = proven.suffix(FairQueue.servedMax - 1) + [client] }
    }

    /// Removes and returns the next element.
    public mutating func next() -> Element? {
        let ranks = entries.map { entry in
            (isTurnOfProven && proven.contains(entry.client) ? 0 : 1, served.count { $0 == entry.client }, entry.turn)
        }
        guard let index = ranks.indices.min(by: { ranks[$0] < ranks[$1] }) else { return nil }
        let entry = entries.remove(at: index)
        isTurnOfProven = ranks[index].0 != 0
        turn = max(turn, entry.turn)
        served.append(entry.client)
        if served.count > FairQueue.servedMax { served.removeFirst() }
        return entry.element
    }

    /// The number of elements of the entry's client.
    private func length(of index: Int) -> Int {
        entries.count { $0.client == entries[index].client }
    }
}
