import RoostConsensus
import RoostCore
import RoostMessages
import RoostServerCore

/// Device chains as owners know them, for the comparison with what a sender has encrypted for.
extension ReplicaMachine {
    /// The length of the device chain of a mailbox's user, or the version of a group's member list. 0 if there is none.
    func keysVersion(of mailbox: Address) -> UInt32 {
        if mailbox.isGroup { return UInt32(clamping: list(of: mailbox)?.version.rawValue ?? 0) }
        guard let register = mailbox.publishedKeys.flatMap({ registers[$0] }) else { return 0 }
        return UInt32(PublishedKeys.length(stored: register.durable.value))
    }

    /// Notes a value that is about to count as durable, if it begins a new identity.
    mutating func noteIdentity(_ key: Address, _ value: [UInt8]) {
        guard case let user = key.whole, user.publishedKeys == key,
            case let before = registers[key]?.durable.value ?? [], before != value
        else { return }
        do throws(ByteReaderError) {
            let (old, new) = (try PublishedKeys(stored: before), try PublishedKeys(stored: value))
            if let new, new.chain > 1, new.identity != old?.identity { newIdentities.append(user) }
        } catch {
            // Written by a later version, whose node tells the gateways itself.
        }
    }

    mutating func takeNewIdentity() -> Address? { newIdentities.popLast() }

    /// Tells the user's sessions of a new device chain, which may not be decided yet.
    func tellKeys(_ key: Address, _ value: [UInt8], into actions: inout [ShardAction]) {
        guard case let user = key.whole, user.publishedKeys == key, let subscriptions = entries[user]?.subscriptions
        else { return }
        let length = UInt32(PublishedKeys.length(stored: value))
        for subscription in subscriptions {
            reply(.keysChanged(length: length), token: subscription.session, to: subscription.gateway, into: &actions)
        }
    }
}
