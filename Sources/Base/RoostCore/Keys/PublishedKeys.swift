/// The public keys of a user's devices: the end of the signed device chain, and the prekeys. It is the value of the
/// register `alice/keys`.
///
/// The register holds the latest entries only. Older ones are moved to pages, see ``ChainPage``: otherwise each lookup
/// and each new prekey would carry the whole chain.
public struct PublishedKeys: Equatable, Sendable {
    /// A device that the chain lists now.
    public struct Device: Equatable, Sendable {
        /// The device.
        public let id: DeviceID
        /// Its public Ed25519 key.
        public let signingKey: [UInt8]
        /// Its current prekey; `nil` if it has published none.
        public internal(set) var prekey: Prekey?
    }

    /// The name of this part of the user's data.
    public static let part = "keys"
    /// The most entries in the register. ``needsPage`` asks for a page long before.
    static let recentMax = 3 * ChainPage.entryCount

    /// Counts the chains of the account from 1: a user who has lost all devices begins a new one.
    public let chain: UInt64
    /// The hash of the chain's first entry. It stays the same while devices come and go.
    public let identity: [UInt8]
    /// The listed devices in the order in which they were added, at most ``Limits/devicesMax``.
    public private(set) var devices: [Device]
    /// The devices that were listed before. They never come again.
    public private(set) var formerDevices: [DeviceID] = []
    /// The number of full pages with the chain's first entries.
    public private(set) var pages = 0
    /// The highest number of pages that any chain of the account has had. They must go with the account.
    public private(set) var pagesMax = 0
    /// The entries that are not on pages, oldest first; never empty.
    public private(set) var recent: [ChainEntry]
    /// The latest request of a device to be added, even if it has ended.
    public private(set) var link: DeviceLink?

    /// The number of entries of the whole chain.
    public var length: Int { pages * ChainPage.entryCount + recent.count }

    /// The listed device with this id.
    public func device(_ id: DeviceID) -> Device? { devices.first { $0.id == id } }
}

// MARK: Changes

extension PublishedKeys {
    /// Begins a chain.
    /// - Parameters:
    ///   - user: the owner of the chain.
    ///   - first: the first entry. Its signature is not checked here.
    ///   - before: the keys that the new chain replaces.
    /// - Throws: the reason if the entry cannot begin a chain.
    public init(of user: UserName, first: ChainEntry, replacing before: PublishedKeys? = nil) throws(KeyRefusal) {
        guard case .add(let key) = first.change, first.signer == first.device,
            first.previousHash.elementsEqual(ChainEntry.start(of: user))
        else { throw .badStart }
        self.init(
            chain: (before?.chain ?? 0) + 1, identity: first.hash,
            devices: [Device(id: first.device, signingKey: key)], pagesMax: before?.pagesMax ?? 0, recent: [first])
    }

    /// Appends an entry. Its signature is not checked here: the caller has checked it with the key that the chain lists
    /// for the signer. As the entry contains the hash of the one before, it fits only the chain that the caller saw.
    public mutating func append(_ entry: ChainEntry) throws(KeyRefusal) {
        guard length < Limits.chainEntriesMax else { throw .full }
        guard let last = recent.last, entry.previousHash.elementsEqual(last.hash),
            recent.count < PublishedKeys.recentMax
        else { throw .changedMeanwhile }
        guard device(entry.signer) != nil else { throw .unknownSigner }
        switch entry.change {
        case .add(let key):
            guard device(entry.device) == nil, !formerDevices.contains(entry.device) else { throw .knownDevice }
            guard devices.count < Limits.devicesMax else { throw .tooManyDevices }
            devices.append(Device(id: entry.device, signingKey: key))
        case .remove:
            guard device(entry.device) != nil else { throw .unknownDevice }
            guard devices.count > 1 else { throw .lastDevice }
            devices.removeAll { $0.id == entry.device }
            formerDevices.append(entry.device)
        }
        recent.append(entry)
    }

    /// Whether these entries are in the chain from number `index` on. Entries on pages are not compared.
    public func contains(_ entries: [ChainEntry], at index: Int) -> Bool {
        let start = index - pages * ChainPage.entryCount
        guard start >= 0, start <= recent.count, !entries.isEmpty else { return false }
        return recent[start...].starts(with: entries)
    }

    /// Replaces the prekey of a device. Its signature is not checked here, but the key with which the caller checked it
    /// must still be the device's.
    public mutating func put(_ prekey: Prekey, of id: DeviceID, signingKey: [UInt8]) throws(KeyRefusal) {
        guard let index = devices.firstIndex(where: { $0.id == id }), devices[index].signingKey == signingKey else {
            throw .unknownDevice
        }
        guard prekey != devices[index].prekey else { return }
        // An old request that arrives late must not bring back a prekey whose private half may be deleted.
        guard prekey.id > devices[index].prekey?.id ?? 0 else { throw .oldPrekey }
        devices[index].prekey = prekey
    }

    /// Stores a device's request to be added. It replaces an earlier one, but a repeated one gets no more time.
    public mutating func ask(_ link: DeviceLink) throws(KeyRefusal) {
        if let known = self.link, known.device == link.device, known.request == link.request { return }
        guard device(link.device) == nil, !formerDevices.contains(link.device) else { throw .knownDevice }
        self.link = link
    }

    /// Stores the answer to a device's request.
    public mutating func answer(_ device: DeviceID, _ tag: [UInt8]) throws(KeyRefusal) {
        guard link?.device == device, tag.count == DeviceLink.tagByteCount else { throw .noLink }
        link?.answer = tag
    }
}

// MARK: Pages

extension PublishedKeys {
    /// Whether the oldest entries should be moved to a page before the next change.
    public var needsPage: Bool { recent.count >= 2 * ChainPage.entryCount }

    /// The next page; `nil` if there are too few entries. It must be stored before ``dropPage()``.
    public var nextPage: ChainPage? {
        guard recent.count > ChainPage.entryCount, length <= Limits.chainEntriesMax else { return nil }
        return ChainPage(chain: chain, entries: Array(recent[..<ChainPage.entryCount]))
    }

    /// Removes the entries of ``nextPage``, which is stored now.
    public mutating func dropPage() {
        guard nextPage != nil else { return }
        recent.removeFirst(ChainPage.entryCount)
        pages += 1
        pagesMax = max(pagesMax, pages)
    }
}

extension Address {
    /// The register with a user's published keys; `nil` if this is no user's address.
    public var publishedKeys: Address? {
        kind == .user ? part(PublishedKeys.part) : nil
    }
}
