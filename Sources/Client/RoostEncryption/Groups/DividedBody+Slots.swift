import RoostCore

extension DividedBody {
    /// This many slots fit into a body beside a sender key, also with openings and the longest names.
    static let slotsMax = 48

    /// A body that gives each member a ``PersonBody`` with only the slots of its own devices.
    init(slots: [KeySlot], for readers: [Reader], payload: [UInt8]) throws(Refused) {
        var parts: [Part] = []
        for user in Set(readers.map(\.user)).sorted() {
            let own = zip(slots, readers).filter { $0.1.user == user }.map(\.0)
            parts.append(Part(for: user, try PersonBody(slots: own, payload: payload).bytes.dropLast(payload.count)))
        }
        self.init(parts: parts, common: payload)
    }
}
