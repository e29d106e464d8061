import RoostCore

/// The keys that open the messages of one device to groups.
struct SenderKeys: Equatable, Sendable {
    struct Entry: Equatable, Sendable {
        let group: Address
        var key: SenderKey
    }

    /// The oldest keys are dropped first.
    static let countMax = 2000
    /// Messages of one device arrive in order, so its earlier keys in a group are soon replaced.
    static let ofGroupMax = 4

    /// Oldest first.
    private(set) var all: [Entry] = []

    init(all: [Entry] = []) {
        self.all = all
    }

    func key(_ id: SenderKeyID, in group: Address) -> SenderKey? {
        all.first { $0.group == group && $0.key.id == id }?.key
    }

    /// Saves a key that was received. A known one stays as it is: an older copy would let messages be read twice.
    mutating func add(_ key: SenderKey, for group: Address) {
        guard self.key(key.id, in: group) == nil else { return }
        all.append(Entry(group: group, key: key))
        if all.count(where: { $0.group == group }) > SenderKeys.ofGroupMax,
            let oldest = all.firstIndex(where: { $0.group == group })
        {
            all.remove(at: oldest)
        }
        all.removeFirst(max(0, all.count - SenderKeys.countMax))
    }

    /// Saves the new state of a key.
    mutating func change(_ key: SenderKey, in group: Address) {
        guard let index = all.firstIndex(where: { $0.group == group && $0.key.publicKey == key.publicKey }) else {
            return
        }
        all[index].key = key
    }
}
