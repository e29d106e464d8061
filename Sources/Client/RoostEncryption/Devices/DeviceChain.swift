import RoostCore

/// Layer 1: the devices of an account, as this client knows them. A chain only grows.
///
/// Each entry adds or removes a device and is signed by a device that was listed before. So a server can withhold
/// entries, but not add a device.
public struct DeviceChain: Equatable, Sendable {
    /// A device that is or was in the chain.
    public struct Listed: Equatable, Sendable {
        /// The device's id.
        public let id: DeviceID
        /// `nil` if the device was removed and its keys are forgotten.
        public fileprivate(set) var keys: DeviceKeys?
    }

    /// The length of an entry.
    public static let entryBytes = 177
    /// The maximum number of entries.
    public static let entriesMax = 4096
    /// The maximum number of devices at a time.
    public static let devicesMax = 6

    private static let signatureBytes = 64
    private static let adds: UInt8 = 1
    private static let removes: UInt8 = 2
    private static let noKeys = [UInt8](repeating: 0, count: 2 * DeviceKeys.keyBytes)

    /// The account.
    public let user: UserName
    /// The entries, as they arrived.
    public private(set) var entries: [[UInt8]] = []
    /// `heads[n]` is the hash after n entries.
    public private(set) var heads: [[UInt8]]
    /// The devices in the chain, ordered by id.
    public private(set) var devices: [Listed] = []
    /// The devices that were removed, in the order of their removal.
    public private(set) var removed: [Listed] = []

    /// Creates an empty chain.
    public init(user: UserName) {
        self.user = user
        heads = [Primitives.hash([UInt8](joining: .text("Roost 1 chain"), .text(user)))]
    }

    /// The hash of the last entry.
    public var head: [UInt8] { heads[heads.endIndex - 1] }

    /// The account's identity: the hash of the first entry. `nil` if the chain is empty.
    public var identity: [UInt8]? { heads.count > 1 ? heads[1] : nil }

    /// The keys of a device that is in the chain now.
    public func keys(of device: DeviceID) -> DeviceKeys? {
        devices.first { $0.id == device }?.keys
    }

    /// The keys of a device that may have written a message: it is in the chain, or was until recently.
    public func writerKeys(of device: DeviceID) throws(Refused) -> DeviceKeys {
        guard let keys = keys(of: device) ?? removed.first(where: { $0.id == device })?.keys else {
            throw Refused(.device, "device \(device) of \(user) is not in the chain")
        }
        return keys
    }

    // MARK: Growing

    /// Appends an entry after all checks.
    public mutating func append(_ entry: [UInt8]) throws(Refused) {
        let fields = try Entry(entry)
        guard entries.count < DeviceChain.entriesMax else { throw Refused(.chain, "the chain is full") }
        guard fields.before == head else { throw Refused(.chain, "the entry does not follow the last one") }
        var next = self
        try next.apply(fields)
        // The first device signs itself. Every other entry is signed by a device that was listed before it.
        guard let signer = (entries.isEmpty ? next : self).keys(of: fields.signer) else {
            throw Refused(.chain, "the signing device is not in the chain")
        }
        let signed = Array(entry.dropLast(DeviceChain.signatureBytes))
        try Primitives.check(fields.signature, of: signed, label: "Roost 1 entry", key: signer.signing)
        next.entries.append(entry)
        next.heads.append(Primitives.hash(entry))
        self = next
    }

    /// Appends the entries that the server has beyond this chain: all of them, or none.
    public mutating func append(contentsOf entries: some Sequence<[UInt8]>) throws(Refused) {
        var next = self
        for entry in entries { try next.append(entry) }
        self = next
    }

    func appending(_ entries: some Sequence<[UInt8]>) throws(Refused) -> DeviceChain {
        var next: DeviceChain = self
        try next.append(contentsOf: entries)
        return next
    }

    /// Whether this chain begins with all entries of the other one.
    func continues(_ other: DeviceChain) -> Bool { heads.dropFirst(other.entries.count).first == other.head }

    private mutating func apply(_ entry: Entry) throws(Refused) {
        switch entry.change {
        case DeviceChain.adds:
            guard !(devices + removed).contains(where: { $0.id == entry.device }) else {
                throw Refused(.chain, "the device was in the chain before")
            }
            guard devices.count < DeviceChain.devicesMax else {
                throw Refused(.chain, "there would be more than \(DeviceChain.devicesMax) devices")
            }
            let place = devices.firstIndex { $0.id > entry.device } ?? devices.endIndex
            devices.insert(Listed(id: entry.device, keys: entry.keys), at: place)
        case DeviceChain.removes:
            guard entry.keys.bytes == DeviceChain.noKeys else { throw Refused(.chain, "a removal has no keys") }
            guard let place = devices.firstIndex(where: { $0.id == entry.device }) else {
                throw Refused(.chain, "the removed device is not in the chain")
            }
            guard devices.count > 1 else { throw Refused(.chain, "no device would be left") }
            removed.append(devices.remove(at: place))
        default: throw Refused(.chain, "an entry adds or removes a device")
        }
    }

    /// Appends entries that were checked before, and forgets the keys of the first removed devices.
    mutating func restore(_ entries: [[UInt8]], forgotten: Int) throws(Refused) {
        for entry in entries {
            try apply(try Entry(entry))
            self.entries.append(entry)
            heads.append(Primitives.hash(entry))
        }
        for index in removed.indices.prefix(forgotten) { removed[index].keys = nil }
    }

    /// Forgets the keys of removed devices: from now on, nothing of theirs is accepted. Call it at the first `drained`
    /// after a removal, or a day after it.
    public mutating func forgetRemoved() {
        for index in removed.indices { removed[index].keys = nil }
    }

    // MARK: Writing

    /// The next entry, which adds a device. `own` signs it.
    public func entry(adding device: DeviceID, _ keys: DeviceKeys, by own: OwnDevice) throws(Refused) -> [UInt8] {
        try entry(DeviceChain.adds, device, keys.bytes, by: own)
    }

    /// The next entry, which removes a device. `own` signs it.
    public func entry(removing device: DeviceID, by own: OwnDevice) throws(Refused) -> [UInt8] {
        try entry(DeviceChain.removes, device, DeviceChain.noKeys, by: own)
    }

    private func entry(
        _ change: UInt8, _ device: DeviceID, _ keys: [UInt8], by own: OwnDevice
    ) throws(Refused) -> [UInt8] {
        let fields = [UInt8](joining: head, .u8(change), .u64(device), keys, .u64(own.device))
        return fields + (try own.sign(fields, label: "Roost 1 entry"))
    }

    /// The number of the entry that has added a device.
    func index(adding device: DeviceID) -> Int? { index(of: DeviceChain.adds, device) }

    /// The number of the entry that has removed a device.
    func index(removing device: DeviceID) -> Int? { index(of: DeviceChain.removes, device) }

    private func index(of change: UInt8, _ device: DeviceID) -> Int? {
        entries.firstIndex { $0[32..<41].elementsEqual([UInt8](joining: .u8(change), .u64(device))) }
    }

    /// Whether a recovery code has signed one of the entries after the first `count`.
    public func hasRecovery(after count: Int) -> Bool {
        entries.dropFirst(count).contains { DeviceChain.signer(of: $0).isRecoveryCode }
    }

    /// Whether a device is in the chain, or ever was.
    func names(_ device: DeviceID) -> Bool { keys(of: device) != nil || removed.contains { $0.id == device } }

    /// The device that an unchecked entry adds or removes.
    static func subject(of entry: [UInt8]) -> DeviceID? {
        entry.count == entryBytes ? device(in: entry, at: 33) : nil
    }

    /// The device that has signed a checked entry.
    static func signer(of entry: [UInt8]) -> DeviceID { device(in: entry, at: 105) }

    private static func device(in entry: [UInt8], at offset: Int) -> DeviceID {
        DeviceID(entry[offset..<offset + 8].reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
    }

    private struct Entry {
        let before: [UInt8]
        let change: UInt8
        let device: DeviceID
        let keys: DeviceKeys
        let signer: DeviceID
        let signature: [UInt8]

        init(_ bytes: [UInt8]) throws(Refused) {
            guard bytes.count == DeviceChain.entryBytes else {
                throw Refused(.format, "an entry has \(DeviceChain.entryBytes) bytes")
            }
            var reader = FieldReader(bytes)
            before = try reader.take(32)
            change = try reader.u8()
            device = DeviceID(try reader.u64())
            keys = try DeviceKeys(from: &reader)
            signer = DeviceID(try reader.u64())
            signature = try reader.take(DeviceChain.signatureBytes)
        }
    }
}
