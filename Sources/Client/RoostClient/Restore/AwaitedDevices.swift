import RoostCore

/// The account's other devices that have not connected since a restore. Only they know what they wrote in the lost
/// time, so this device may lack messages that it cannot mark.
package struct AwaitedDevices {
    private struct Entry: Codable {
        let device: String
        /// The start of the lost time.
        let sinceMs: Int64
    }

    private static let name: String = "awaitedDevices"
    private static let countMax: Int = 256

    private let history: History

    package init(_ history: History) { self.history = history }

    private var entries: [Entry] { get throws { try history.value([Entry].self, named: AwaitedDevices.name) ?? [] } }

    func add(_ devices: [DeviceID], since start: Int64) throws {
        guard !devices.isEmpty else { return }
        let all: [Entry] = try entries + devices.map { Entry(device: "\($0)", sinceMs: start) }
        try history.setValue(Array(all.suffix(AwaitedDevices.countMax)), named: AwaitedDevices.name)
    }

    /// Takes a device's list of blocks, which it sends after each restore.
    func hear(_ arrival: Arrival) throws {
        let device: String = "\((arrival.origin ?? arrival.position).key.device)"
        try remove { $0.device == device && $0.sinceMs <= arrival.time }
    }

    /// Gives the general notice if one of them will never connect.
    package func follow(listed: [DeviceID]) throws {
        let present: [String] = listed.map { "\($0)" }
        if try remove(where: { !present.contains($0.device) }) { try history.tell(.databaseRestored) }
    }

    @discardableResult
    private func remove(where isOver: (Entry) -> Bool) throws -> Bool {
        let before: [Entry] = try entries
        guard before.contains(where: isOver) else { return false }
        try history.setValue(before.filter { !isOver($0) }, named: AwaitedDevices.name)
        return true
    }
}
