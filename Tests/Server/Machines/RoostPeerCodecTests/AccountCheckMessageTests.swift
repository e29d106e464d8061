import RoostConsensus
import RoostCore
import RoostMessages
import RoostPeerCodec
import Testing

/// The messages in which owners confirm a deletion survive encoding and decoding.
@Suite struct AccountCheckMessageTests {
    private let ballot = Ballot(round: 300, proposer: UniqueID(high: 1, low: 2))

    private func check(_ message: PeerMessage) throws {
        var writer = ByteWriter()
        PeerMessageCodec.write(message, to: &writer)
        #expect(try PeerMessageCodec.read(writer.bytes, in: 0..<writer.count) == message)
        for count in 0..<writer.count {
            #expect(throws: ByteReaderError.self) { try PeerMessageCodec.read(writer.bytes, in: 0..<count) }
        }
    }

    @Test func `an account check is read back from its encoding`() throws {
        let alice = try #require(Address("alice"))
        let accountCheck = ReplicaRequest.AccountCheck(token: 9, accounts: [.init(user: alice, ballot: ballot)])
        try check(.request(.init(slot: Slot(3), version: 5, kind: .accountCheck(accountCheck))))
    }

    @Test func `the answer to an account check is read back from its encoding`() throws {
        let (alice, bob) = (try #require(Address("alice")), try #require(Address("bob")))
        let state = RegisterState(promised: ballot, accepted: ballot, value: [1, 2, 3])
        let mismatches = [GatewayReply.AccountMismatch(user: alice, newer: nil), .init(user: bob, newer: state)]
        try check(.reply(.init(token: 6, kind: .accountsChecked(mismatches))))
        try check(.reply(.init(token: 6, kind: .accountsChecked([]))))
    }
}
