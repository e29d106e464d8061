import RoostCore

extension ChainEntry {
    /// An entry of device 1 that adds another device or removes it. It has no valid signature: registers do not check
    /// signatures.
    public init?(unsigned device: DeviceID, isAdded: Bool, after hash: [UInt8]) {
        var bytes = hash + [isAdded ? 1 : 2]
        withUnsafeBytes(of: device.rawValue.bigEndian) { bytes += $0 }
        bytes += [UInt8](repeating: isAdded ? 5 : 0, count: 64)
        withUnsafeBytes(of: UInt64(1).bigEndian) { bytes += $0 }
        self.init(bytes + [UInt8](repeating: 6, count: 64))
    }
}
