import RoostCore

/// What an account has used of the limits that are counted over a day. It is the value of the register `alice/quotas`,
/// so all nodes count together and a restart forgets nothing.
public struct Quotas: Equatable, Sendable {
    /// A device's changes of the chain.
    private struct ChainUse: Equatable, Sendable {
        let device: DeviceID
        /// When the device has its whole burst again.
        let fullAt: WallTime
    }

    private static let day = TimeSpan.days(1)
    /// Far more than the requests of one account that are repeated at the same time.
    private static let countedMax = 32
    private static let bytesMax: UInt64 = 1 << 60

    /// When the count of uploaded bytes began.
    private var uploadsSince: WallTime = 0
    private var uploadedBytes = 0
    private var chains: [ChainUse] = []
    /// The ids of the latest uses, so that a repeated one is not counted again.
    private var counted: [UInt64] = []

    /// Creates the quotas of an account that has used nothing.
    public init() {}

    /// Whether a use has been counted lately.
    func hasCounted(_ id: UInt64) -> Bool { counted.contains(id) }

    private mutating func note(_ id: UInt64) {
        counted = counted.suffix(Quotas.countedMax - 1) + [id]
    }

    // MARK: Uploads

    /// Whether a file of this length fits into the `limit` of a day. A day begins with its first upload.
    public func allowsUpload(of bytes: Int, limit: Int, at now: WallTime) -> Bool {
        bytes <= limit - (isUploadDay(now) ? uploadedBytes : 0)
    }

    mutating func countUpload(_ id: UInt64, bytes: Int, at now: WallTime) {
        if !isUploadDay(now) { (uploadsSince, uploadedBytes) = (now, 0) }
        uploadedBytes += bytes
        note(id)
    }

    /// A day that begins far in the future was written by a wrong clock, and must not stop uploads until then.
    private func isUploadDay(_ now: WallTime) -> Bool {
        uploadedBytes > 0 && now < uploadsSince + Quotas.day && uploadsSince <= now + Quotas.day
    }

    // MARK: Changes of the chain

    /// How long until a device may make `cost` changes; `nil` if it may.
    public func chainWait(of device: DeviceID, cost: Int, rate: Rate, at now: WallTime) -> TimeSpan? {
        let allowedAt = fullAt(of: device, after: cost, rate: rate, at: now) - rate.interval * rate.burst
        return allowedAt <= now ? nil : allowedAt.since(now)
    }

    /// Forgets the devices that are not among `devices`.
    mutating func countChain(
        _ id: UInt64, of device: DeviceID, among devices: [DeviceID], cost: Int, rate: Rate, at now: WallTime
    ) {
        let use = ChainUse(device: device, fullAt: fullAt(of: device, after: cost, rate: rate, at: now))
        let others = chains.filter { $0.device != device && $0.fullAt > now && devices.contains($0.device) }
        chains = others.suffix(Limits.devicesMax - 1) + [use]
        note(id)
    }

    private func fullAt(of device: DeviceID, after cost: Int, rate: Rate, at now: WallTime) -> WallTime {
        let stored = chains.first { $0.device == device }?.fullAt ?? now
        let isFromWrongClock = stored > now + rate.interval * rate.burst + Quotas.day
        return (isFromWrongClock ? now : max(stored, now)) + rate.interval * min(UInt64(cost), rate.burst)
    }
}

// MARK: Bytes

extension Quotas {
    private static let formatVersion: UInt8 = 1

    /// The binary form.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(Quotas.formatVersion)
        writer.writeNumber(uploadsSince)
        writer.writeNumber(UInt64(uploadedBytes), upTo: Quotas.bytesMax)
        writer.writeCount(chains.count)
        for use in chains {
            writer.writeFixed(use.device)
            writer.writeNumber(use.fullAt)
        }
        writer.writeCount(counted.count)
        for id in counted { writer.writeFixed(id) }
        return writer.bytes
    }

    /// Decodes a register's value; empty bytes mean that nothing was used.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        self.init()
        guard !bytes.isEmpty else { return }
        var reader = ByteReader(bytes)
        guard try reader.readByte() == Quotas.formatVersion else { throw .invalidValue(field: "version of quotas") }
        uploadsSince = try reader.readWallTime()
        uploadedBytes = Int(try reader.readNumber(upTo: Quotas.bytesMax))
        for _ in 0..<(try reader.readCount(limit: Limits.devicesMax)) {
            chains.append(ChainUse(device: try reader.readID(), fullAt: try reader.readWallTime()))
        }
        for _ in 0..<(try reader.readCount(limit: Quotas.countedMax)) { counted.append(try reader.readUInt64()) }
        try reader.finish()
    }
}
