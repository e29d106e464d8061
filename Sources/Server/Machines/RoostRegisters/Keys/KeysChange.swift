import RoostConsensus
import RoostCore

/// A change to a user's published keys, as a value that can be sent and retried.
///
/// Signatures were checked before, with keys from the stored value: a register may apply a change many times.
public struct KeysChange: RegisterChange, Equatable, Sendable {
    /// The kinds of change.
    public enum Edit: Equatable, Sendable {
        /// Append entries to the chain, which has this many. The first entry of all begins the chain.
        case append([ChainEntry], at: Int)
        /// Replace the chain by a new one with this first entry, and forget all prekeys.
        case restart(ChainEntry)
        /// Replace a device's prekey, which was checked with this key.
        case putPrekey(Prekey, of: DeviceID, signingKey: [UInt8])
        /// Ask for a device to be added to the chain.
        case ask(DeviceLink)
        /// Answer the request of this device with a tag.
        case answer(DeviceID, [UInt8])
        /// Remove the entries of this page, which is stored now.
        case dropPage(ChainPage, index: Int)
        /// Remove everything, because the account is being deleted.
        case clear
    }

    /// The owner of the keys.
    public let user: UserName
    /// The change.
    public let edit: Edit

    /// Creates a change.
    public init(of user: UserName, _ edit: Edit) {
        self.user = user
        self.edit = edit
    }

    /// Decides on the stored keys; empty bytes mean that there are none.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        let stored: PublishedKeys?
        do throws(ByteReaderError) {
            stored = try PublishedKeys(stored: current)
        } catch {
            return .refuse(reason: KeyRefusal.unreadable.rawValue)
        }
        do throws(KeyRefusal) {
            let value = try changed(stored)?.encode() ?? []
            return value == current ? .keep : .write(value)
        } catch {
            return .refuse(reason: error.rawValue)
        }
    }

    private func changed(_ stored: PublishedKeys?) throws(KeyRefusal) -> PublishedKeys? {
        switch edit {
        case .append(let entries, let index): return try KeysChange.append(entries, at: index, to: stored, of: user)
        case .restart(let first):
            return stored?.identity == first.hash
                ? stored : try PublishedKeys(of: user, first: first, replacing: stored)
        case .putPrekey(let prekey, let device, let signingKey):
            guard var keys = stored else { throw .unknownDevice }
            try keys.put(prekey, of: device, signingKey: signingKey)
            return keys
        case .ask(let link):
            guard var keys = stored else { throw .unknownDevice }
            try keys.ask(link)
            return keys
        case .answer(let device, let tag):
            guard var keys = stored else { throw .noLink }
            try keys.answer(device, tag)
            return keys
        case .dropPage(let page, let index):
            guard var keys = stored, keys.pages == index, keys.nextPage == page else { return stored }
            keys.dropPage()
            return keys
        case .clear: return nil
        }
    }

    /// The keys with more entries; the same if they have these entries already.
    public static func append(
        _ entries: [ChainEntry], at index: Int, to stored: PublishedKeys?, of user: UserName
    ) throws(KeyRefusal) -> PublishedKeys {
        if let stored, stored.contains(entries, at: index) { return stored }
        guard index == stored?.length ?? 0, let first = entries.first else { throw .changedMeanwhile }
        var keys: PublishedKeys
        var rest = entries[...]
        if let stored {
            keys = stored
        } else {
            keys = try PublishedKeys(of: user, first: first)
            rest = entries.dropFirst()
        }
        for entry in rest { try keys.append(entry) }
        return keys
    }
}

extension PublishedKeys {
    /// The account's recovery code.
    package var recoveryCode: Device? { devices.first { $0.id.isRecoveryCode } }
}
