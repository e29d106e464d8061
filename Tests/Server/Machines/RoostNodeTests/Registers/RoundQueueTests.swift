import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import Testing

@Suite("Rounds of one gateway on one register")
struct RoundQueueTests {
    private var cluster: ShardCluster
    private let name: UserName

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        name = try cluster.createUser("alice", devices: [1])
    }

    private mutating func request(_ request: RegisterRequest, token: UInt64) {
        cluster.act(at: 0) { $0.registerRequested(request, token: token, now: $1, into: &$2) }
    }

    private mutating func addDevice(_ number: UInt64) {
        let device = Account.Device(
            id: DeviceID(number), secretHash: ShardCluster.token(name, 1).secretHash, addedAt: 1)
        request(.change(Address(name), .account(.putDevice(device))), token: 100 + number)
    }

    private func devices(inAnswer token: UInt64) throws -> Int? {
        guard case .value(let value) = cluster.registerAnswers[token] else { return nil }
        return try Account(decoding: value).devices.count
    }

    @Test mutating func `changes at the same time are made in their order, without a pause`() throws {
        cluster.setLogs(.hanging)
        for number in 2...4 as ClosedRange<UInt64> { addDevice(number) }
        cluster.setLogs(.working)
        #expect(try [102, 103, 104].map { try devices(inAnswer: $0) } == [2, 3, 4])
    }

    @Test mutating func `reads that meet a change share one round after it`() throws {
        cluster.setLogs(.hanging)
        addDevice(2)
        cluster.syncOnce()
        cluster.messages = []
        let reads: Range<UInt64> = 200..<216
        for token in reads { request(.read(Address(name)), token: token) }
        cluster.setLogs(.working)
        #expect(try reads.allSatisfy { try devices(inAnswer: $0) == 2 })
        let prepares = cluster.messages.count { message in
            guard case .request(let request) = message, case .prepareRegister = request.kind else { return false }
            return true
        }
        #expect(prepares == 2)
    }

    @Test mutating func `waiting changes end with their own deadline, and leave the register free`() throws {
        for node in [1, 2] { cluster.setCut(true, node) }
        for number in 2...4 as ClosedRange<UInt64> { addDevice(number) }
        while cluster.registerAnswers[102] == nil { cluster.wait(milliseconds: 50) }
        #expect([102, 103, 104].allSatisfy { cluster.registerAnswers[$0] == .unavailable })
        for node in [1, 2] { cluster.setCut(false, node) }
        addDevice(5)
        #expect(try devices(inAnswer: 105) == 2)
    }
}
