import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import Testing

/// What a part of a replica needs to run alone: a table with the entry of Bob, who has one device.
/// Alice writes to him.
struct ReplicaBench {
    let slot = Slot(0)
    let key = StreamKey(device: 5, stream: 1)
    let alice: Address
    let bob: Address
    var accounts = AccountTable()
    var presence = PresenceRegistry()
    var sessions = SessionTable()
    var freed = FreedSpace()
    var actions: [ShardAction] = []

    init(_ privacy: Privacy = Privacy()) throws {
        (alice, bob) = (try #require(Address("alice")), try #require(Address("bob")))
        let device = Account.Device(id: 1, secretHash: [UInt8](repeating: 1, count: 32), addedAt: 1)
        let account = Account(
            name: try #require(bob.user), password: .none, devices: [device], profile: Profile(privacy: privacy))
        _ = accounts.add(bob, of: slot)
        accounts[0].take(account, sessions: &sessions, freed: &freed, into: &actions)
    }

    mutating func store(_ numbers: StreamNumber...) {
        for number in numbers {
            let head = ReplicaRecord.MessageHead(
                recipient: bob, sender: alice, key: key, number: number, bodyHash: 0, sentAt: 1)
            accounts[0].add(head, bodyBytes: 1)
        }
    }

    /// Returns the record of the device's mark.
    @discardableResult
    mutating func acknowledge(upTo: StreamNumber) -> ReplicaRecord {
        accounts[0].pass(key, from: alice, by: .device(1), upTo: upTo, freed: &freed)
    }
}
