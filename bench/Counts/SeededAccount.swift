import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

/// An account with one device, which is in the logs before the nodes start.
struct SeededAccount {
    let token: AccessToken

    var address: Address { Address(token.user) }

    init(_ name: String) throws {
        guard let user = UserName(name) else { throw ByteReaderError.invalidValue(field: "name \(name)") }
        token = AccessToken(user: user, device: 9, secret: [UInt8](repeating: 1, count: AccessToken.secretBytes))
    }

    func replay(into machines: inout [ShardMachine], of ring: RingTable) throws {
        let device: Account.Device = Account.Device(id: token.device, secretHash: token.secretHash, addedAt: 1)
        var state = RegisterState(value: Account(name: token.user, password: .none, devices: [device]).encode())
        state.accepted = Ballot(round: 1, proposer: machines[0].node)
        state.promised = state.accepted
        let slot: Slot = ring.slot(of: address)
        let record: LogRecord = ReplicaRecord.register(key: address, state).logRecord(slot: slot)
        for index in machines.indices where ring.owners(of: slot).contains(machines[index].node) {
            try machines[index].replay(
                slot: slot, kind: record.kind, head: record.head, bodyBytes: 0,
                at: LogLocation(segment: 1, blockOffset: 0, index: 0))
        }
    }
}
