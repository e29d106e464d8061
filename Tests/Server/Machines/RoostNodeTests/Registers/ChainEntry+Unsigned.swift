import RoostCore

extension ChainEntry {
    /// An entry by device 1 that adds a device (1) or removes it (2), without a valid signature.
    init?(unsigned change: UInt8, _ device: DeviceID, after hash: [UInt8]) {
        var bytes = hash + [change]
        withUnsafeBytes(of: device.rawValue.bigEndian) { bytes += $0 }
        bytes += [UInt8](repeating: change == 1 ? 7 : 0, count: 64)
        withUnsafeBytes(of: UInt64(1).bigEndian) { bytes += $0 }
        self.init(bytes + [UInt8](repeating: 9, count: 64))
    }
}
