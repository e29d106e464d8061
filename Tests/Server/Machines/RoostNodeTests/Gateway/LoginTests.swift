import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostSession
import Testing

@Suite("Logins without a gateway")
struct LoginTests {
    @Test func `a token is called invalid only if the register could be read, and no restore is under way`() throws {
        var bench = try PartBench()
        let secret = [UInt8](repeating: 1, count: AccessToken.secretBytes)
        let token = AccessToken(user: try #require(bench.alice.user), device: 1, secret: secret)
        func end(after answer: RegisterAnswer) -> SessionAction? {
            var session = GatewaySession(machine: bench.greetedMachine())
            var output: [SessionAction] = []
            let login = Login(of: 1, with: token, answer, idleDays: 0, bench.view, now: bench.now)
            login.admit(&session, bench.view, into: &output)
            return output.last
        }
        #expect(end(after: .value([])) == .close(.unauthenticated))
        #expect(end(after: .value([255])) == .close(.unavailable))
        #expect(end(after: .unavailable) == .close(.unavailable))
        let id = bench.ring.clusterID
        let restoration = Restoration(origin: id, generation: 1, backupAt: 1, restoredAt: 2, isUnderWay: true)
        bench.view.adopt(RingTable(try .first(clusterID: id, members: bench.ring.members, restoration: restoration)))
        #expect(end(after: .value([])) == .close(.unavailable))

        bench = try PartBench(isLinked: true, farRestoration: restoration)
        #expect(end(after: .value([])) == .close(.unauthenticated))
        bench.view.note(home: UniqueID(high: 4, low: 4), of: bench.alice)
        #expect(end(after: .value([])) == .close(.unavailable), "a traveller waits for the restore of its home")
    }
}
