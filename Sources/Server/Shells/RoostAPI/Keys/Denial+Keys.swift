import RoostCore
import RoostTransport

/// The errors of the resources for public keys.
extension Denial {
    static let noKeys = Denial(.missing, .noKeys, "this user or device has published no keys yet")
    static let noLink = Denial(.missing, .noLink, "no device is waiting to be added: show a new code there")

    static func badKeys(_ text: String) -> Denial {
        Denial(.invalid, .badKeys, text)
    }

    /// Explains why keys were not changed.
    init(_ refusal: KeyRefusal) {
        switch refusal {
        case .changedMeanwhile: self = .changedMeanwhile
        case .badStart: self = .badKeys("the first entry of a chain must add the device that signs it")
        case .unknownSigner: self = .badKeys("the device that signed the entry is not in the chain")
        case .knownDevice: self = .badKeys("the added device is or was in the chain: log in again as a new device")
        case .tooManyDevices: self = .badKeys("a chain lists at most \(Limits.devicesMax) devices: remove one first")
        case .unknownDevice: self = .badKeys("the device is not in the chain")
        case .lastDevice: self = .badKeys("the last device cannot be removed from the chain")
        case .full:
            self.init(
                .conflict, .chainFull, "the chain has \(Limits.chainEntriesMax) entries: begin a new identity")
        case .oldPrekey: self = .badKeys("the device has published a prekey with this id or a higher one")
        case .noLink: self = .noLink
        case .unreadable: self = .internalError
        }
    }
}
