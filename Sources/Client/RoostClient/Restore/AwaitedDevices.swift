import RoostCore
import RoostDevice
import RoostEncryption

/// The account's other devices that have not sent again since its home's restore. Only they know what they
/// wrote in the lost time, so this device may lack messages that it cannot mark.
package struct AwaitedDevices {
    private struct Entry: Codable {
        let device: String
        /// The end of the lost time.
        let untilMs: Int64
    }

    private static let name: String = "awaitedDevices"
    private static let debtName: String = "owesReturn"
    private static let countMax: Int = 256

    private let history: History

    package init(_ history: History) { self.history = history }

    private var entries: [Entry] { get throws { try history.value([Entry].self, named: AwaitedDevices.name) ?? [] } }

    func oweReturn() throws { try history.setValue(true, named: AwaitedDevices.debtName) }

    /// Tells the other devices not to await this one, once it has no more copies to send.
    func tellReturn(of machine: DeviceMachine?) throws {
        guard machine?.encryption.hasRepeated == true,
            try history.value(Bool.self, named: AwaitedDevices.debtName) == true
        else { return }
        try history.setValue(nil, named: AwaitedDevices.debtName)
        guard machine?.otherDevices.isEmpty == false else { return }
        try history.write(.blocks(BlockTimes()), to: history.user)
    }

    func add(othersOf machine: DeviceMachine?, after time: Int64) throws {
        let devices: [DeviceID] = machine?.otherDevices ?? []
        guard !devices.isEmpty else { return }
        let new: [Entry] = devices.map { Entry(device: "\($0)", untilMs: time) }
        let all: [Entry] = try entries + new
        try history.setValue(Array(all.suffix(AwaitedDevices.countMax)), named: AwaitedDevices.name)
    }

    /// Takes the message of ``tellReturn(of:)``.
    func hear(_ arrival: Arrival) throws {
        let device: String = "\((arrival.origin ?? arrival.position).key.device)"
        try remove { $0.device == device && $0.untilMs <= arrival.time }
    }

    /// Gives the general notice if one of them will never return.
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

extension DeviceMachine {
    /// The account's other linked devices; none until this one is linked.
    var otherDevices: [DeviceID] {
        guard encryption.isListed else { return [] }
        return encryption.keys.ownChain.readers.map(\.id).filter { $0 != encryption.keys.own.device }
    }
}
