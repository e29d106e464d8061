import RoostCore

/// After a restore, a device or a group can have messages for a session on several streams. The earlier ones go first.
struct StreamOrder: Sendable {
    private typealias Backlog = (key: StreamKey, top: StreamNumber)

    /// The unfinished backlogs of each device or group, the earliest first. No list is empty.
    private var backlogs: [DeviceID: [Backlog]] = [:]

    /// Adds the next backlog of a device. Its copies belong to different conversations, so they have no order.
    mutating func add(ofDevice key: StreamKey, upTo top: StreamNumber) {
        if !key.isCopy { backlogs[key.device, default: []].append((key, top)) }
    }

    /// Adds or extends a backlog of a group. The ids of its streams rise.
    mutating func add(ofGroup key: StreamKey, upTo top: StreamNumber) {
        var list: [Backlog] = backlogs.removeValue(forKey: key.device) ?? []
        list.removeAll { $0.key == key }
        list.insert((key, top), at: list.firstIndex { $0.key.stream > key.stream } ?? list.endIndex)
        backlogs[key.device] = list
    }

    /// The stream that this one must wait for.
    func stream(before key: StreamKey, isOfGroup: Bool) -> StreamKey? {
        guard let first = backlogs[key.device]?.first?.key else { return nil }
        let isEarlier: Bool = isOfGroup ? first.stream < key.stream : first != key && !key.isCopy
        return isEarlier ? first : nil
    }

    /// The backlogs that wait for this one.
    func streams(behind key: StreamKey) -> [StreamKey] {
        backlogs[key.device, default: []].drop { $0.key != key }.dropFirst().map(\.key)
    }

    /// Nothing waits for a stream's messages up to this number any more. Returns whether that ends its backlog.
    mutating func pass(_ key: StreamKey, upTo number: StreamNumber) -> Bool {
        guard let index = backlogs[key.device]?.firstIndex(where: { $0.key == key }),
            let top = backlogs[key.device]?[index].top, top <= number
        else { return false }
        backlogs[key.device]?.remove(at: index)
        if backlogs[key.device]?.isEmpty == true { backlogs[key.device] = nil }
        return true
    }

    mutating func removeAll() { backlogs = [:] }
}
