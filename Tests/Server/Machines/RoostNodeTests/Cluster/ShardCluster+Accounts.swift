import RoostConsensus
import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// Accounts and other registers.
extension ShardCluster {
    /// The device of an account from `register`.
    static let onlyDevice: DeviceID = 9

    static func token(_ name: UserName, _ device: DeviceID) -> AccessToken {
        AccessToken(user: name, device: device, secret: [UInt8](repeating: UInt8(device.rawValue), count: 32))
    }

    /// Creates an account with these devices.
    mutating func createUser(_ text: String, devices: [DeviceID]) throws -> UserName {
        let name = try #require(UserName(text))
        change(name, .create(Account(name: name, password: .none)))
        for device in devices {
            let hash = ShardCluster.token(name, device).secretHash
            change(name, .putDevice(.init(id: device, secretHash: hash, addedAt: 1)))
        }
        return name
    }

    /// Makes a change that must succeed.
    mutating func change(_ name: UserName, _ change: AccountChange) {
        guard case .value = ask(.change(Address(name), .account(change))) else {
            Issue.record("\(change) of \(name) was not made")
            return
        }
    }

    mutating func change(_ name: UserName, _ change: PeopleChange) {
        guard case .value = ask(.change(Address(name).part(People.part), .people(change))) else {
            Issue.record("\(change) of \(name) was not made")
            return
        }
    }

    /// Starts a change of a register through a node.
    mutating func change(_ address: Address, _ change: StoredChange, node: Int) {
        act(at: node) { $0.registerRequested(.change(address, change), token: 0, now: $1, into: &$2) }
    }

    /// Sets on all nodes after how many days idle devices are removed.
    mutating func setDeviceIdleDays(_ days: Int) {
        for node in ids.indices { machines[node][0].setDeviceIdleDays(days) }
    }

    /// Sets the limits of all mailboxes.
    mutating func setLimits(_ limits: MailboxLimits) {
        for node in ids.indices { machines[node][0].setMailboxLimits(limits) }
    }

    /// Creates a group, and waits until its members have its first event.
    mutating func createGroup(_ id: GroupID, of members: [UserName]) throws -> Address {
        let (group, members) = (Address(group: id), members.map { Address($0) })
        let list = Group.create(by: members[0], name: "hens", with: Array(members[1...]), id: 1, at: 1)
        _ = ask(.change(group, .group(.create(try list.get()))))
        wait(milliseconds: 3000)
        return group
    }

    // MARK: Before the start

    /// Adds an account with one device to every owner's log, before the start.
    mutating func register(
        _ name: String, presence: Audience = .everyone, sharesReads: Bool = true, people: People = People()
    ) throws {
        let user = try #require(UserName(name))
        let token = ShardCluster.token(user, ShardCluster.onlyDevice)
        var privacy = Privacy(presence: presence)
        privacy.readReceipts = sharesReads
        let account = Account(
            name: user, password: .none,
            devices: [.init(id: token.device, secretHash: token.secretHash, addedAt: 1)],
            profile: Profile(privacy: privacy))
        let address = Address(user)
        try store(account.encode(), at: address)
        try store(people.encode(), at: #require(address.people))
    }

    /// Adds a group to every owner's log, before the start.
    mutating func register(group address: Address, of names: [String]) throws {
        let members = try names.map { try #require(Address($0)) }
        let made = Group.create(by: members[0], name: "hens", with: Array(members[1...]), id: 1, at: 1)
        try store(made.get().encode(), at: address)
    }

    private mutating func store(_ value: [UInt8], at address: Address) throws {
        let slot = ring.slot(of: address)
        var state = RegisterState(value: value)
        state.accepted = Ballot(round: 1, proposer: ids[0])
        state.promised = state.accepted
        for owner in ring.owners(of: slot) {
            let node = try #require(ids.firstIndex(of: owner))
            try replay(.register(key: address, state), of: address, node: node)
        }
    }

    /// Adds a record to a node's log, before the start.
    mutating func replay(_ record: ReplicaRecord, of address: Address, node: Int) throws {
        let slot = ring.slot(of: address)
        let logged = record.logRecord(slot: slot)
        try machines[node][slot.shard(of: shardCount)].replay(
            slot: slot, kind: logged.kind, head: logged.head, bodyBytes: 0,
            at: LogLocation(segment: 1, blockOffset: 0, index: 0))
    }
}
