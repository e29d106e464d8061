import RoostCore

/// A change of the own chain that the person has asked for. It goes on after a restart, and is signed again if another
/// device was faster.
enum ChainChange: Equatable, Sendable {
    /// Looks for the device that shows this code. Becomes `add`.
    case find(LinkCode)
    /// Adds a device. The `group keys` for it, as JSON, are from before the entry. Becomes `answer`.
    case add(DeviceParty, LinkCode, groupKeys: [SecretBytes])
    /// Proves to the added device that this one knows its code.
    case answer(DeviceID, tag: [UInt8])
    /// Becomes `stored`.
    case remove(DeviceID)
    /// Begins a new chain. Becomes `stored`.
    case identity
    /// The nodes have the change. It ends when this device has fetched it.
    case stored
}

/// The code that a new device shows. It outlives a restart: a device that is added without it could never trust its
/// chain.
struct Linking: Equatable, Sendable {
    let code: LinkCode
    let startedAt: WallTime
    /// The tag with which an old device has answered.
    var answer: [UInt8]?
}
