/// Why a change to a user's published keys was refused. The raw value goes through the register.
public enum KeyRefusal: UInt8, Error, Equatable, Sendable, CaseIterable {
    /// The entry does not follow the last one: another device was faster.
    case changedMeanwhile = 1
    /// The first entry of a chain must add the device that signs it.
    case badStart = 2
    /// The signing device is not listed.
    case unknownSigner = 3
    /// The added device is listed, or was listed before.
    case knownDevice = 4
    /// There would be more than ``Limits/devicesMax`` devices.
    case tooManyDevices = 5
    /// The removed device is not listed, or the device with the prekey is not.
    case unknownDevice = 6
    /// No device would be left.
    case lastDevice = 7
    /// The chain has ``Limits/chainEntriesMax`` entries.
    case full = 8
    /// The device has published a prekey with this id or a higher one.
    case oldPrekey = 9
    /// No device with this id waits for the answer to its link.
    case noLink = 11
    /// The stored keys could not be read.
    case unreadable = 10
}
