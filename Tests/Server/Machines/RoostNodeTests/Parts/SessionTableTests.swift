import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import Testing

@Suite("The sessions that a replica knows")
struct SessionTableTests {
    @Test func `a restart ends only the sessions of that node`() throws {
        var bench = try ReplicaBench()
        for number: UInt64 in [1, 2] {
            let request = ReplicaRequest.Subscribe(
                session: GatewayToken(number), sessionNumber: 1, user: bench.bob, device: DeviceID(number), mode: .full,
                window: 2, resume: [])
            _ = bench.accounts[0].subscribe(
                request, slot: bench.slot, from: NodeID(high: 1, low: number), sessions: &bench.sessions,
                freed: &bench.freed, into: &bench.actions)
        }
        bench.sessions.end(on: NodeID(high: 1, low: 2), now: .zero)
        let ended: [GatewayToken] = bench.sessions.takeEnded(now: .zero).map(\.session)
        #expect(ended == [2])
    }
}
