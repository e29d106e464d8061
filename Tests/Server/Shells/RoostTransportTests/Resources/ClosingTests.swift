import Foundation
import RoostAPI
import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport
import Testing

@Suite struct ClosingTests {
    private struct TwoRegions: RegisterService {
        let own = MemoryRegisters()
        let other = MemoryRegisters()
        let otherRegions: [ClusterID]
        let storesGroupSignatures = true

        func perform(_ request: RegisterRequest) async -> RegisterAnswer {
            if case .locate = request { return .value([]) }
            guard case .inRegion(_, let address, let change) = request else { return await own.perform(request) }
            return await other.perform(change.map { .change(address, $0) } ?? .read(address))
        }
    }

    private struct Ticket: ClusterRecord {
        static let kind: StoredKind = .invitation
    }

    private let asia: ClusterID

    init() throws { asia = try #require(ClusterID("c44536d1-30cc-49ea-bd2c-6c1c422ad0fe")) }

    private func opened(_ name: String, at address: Address) async throws -> MemoryRegisters {
        let tests = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/\(name)")))
        let registers = MemoryRegisters()
        _ = await registers.perform(.change(address, .replace([], with: sample)))
        return registers
    }

    @Test func `the first list of known clusters is read, and grows`() async throws {
        let registers = try await opened("known-clusters", at: KnownClusters.address(of: KnownClusters.key))
        try await KnownClusters.change(in: registers) { $0.add(KnownClusters([asia])) }
        let known = try await KnownClusters(in: registers)
        #expect(known.clusters.map { $0.prefix(4) } == ["000e", "c445", "c5c1"] && known.closedClusters.isEmpty)
    }

    @Test func `a region stays closed in the list until it is opened again`() async throws {
        let registers = try await opened("closed-clusters", at: KnownClusters.address(of: KnownClusters.key))
        let closed = try #require(try await KnownClusters(in: registers).closedClusters.first)
        try await KnownClusters.change(in: registers) { $0.add(KnownClusters([closed])) }
        #expect(try await KnownClusters(in: registers).closedClusters == [closed])
        try await KnownClusters.change(in: registers) { $0.set(closed, isClosed: false) }
        #expect(try await KnownClusters(in: registers).closedClusters.isEmpty)
    }

    @Test func `the first format is read`() async throws {
        let registers = try await opened("closings", at: Closings.address(of: Closings.key))
        let closings = try await Closings(in: registers)
        #expect(closings[asia] == Closings.Entry(into: "europe", isEmpty: true))
    }

    @Test(arguments: HomeMark.Stage.allCases)
    func `a move into the region counts until it has ended`(stage: HomeMark.Stage) async throws {
        let (registers, ada) = (MemoryRegisters(), try #require(Address("ada")))
        let mark = HomeMark(version: 1, region: asia, stage: stage)
        _ = await registers.perform(.change(ada.part(.home), .replace([], with: mark.encode())))
        let found = try await RegionStock.moving([ada], from: registers, to: asia)
        let elsewhere = try await RegionStock.moving([ada], from: registers, to: ClusterID(high: 1, low: 1))
        let wanted = stage == .leaving || stage == .released ? 1 : 0
        #expect(found.accounts == wanted)
        #expect(elsewhere.isEmpty)
    }

    @Test(arguments: [false, true])
    func `no account is created before its home has the time of the release`(isAbroad: Bool) async throws {
        let (regions, bob) = (TwoRegions(otherRegions: [asia]), try #require(UserName("bob")))
        let (home, former) = isAbroad ? (regions.other, regions.own) : (regions.own, regions.other)
        let (mark, account) = (Address(bob).part(.released), Account(name: bob, password: .none))
        let admission = Admission(
            registers: regions, passwords: QuickPasswords(), limits: RequestLimits(RequestRates()))
        try await former.raiseReleaseTime(at: mark, to: 5_000)
        let claim = RegisterRequest.change(HomeChange.claim(of: Address(bob)), .home(.claim(for: asia, retired: [])))
        if isAbroad { _ = await regions.own.perform(claim) }
        // The sign-up reads the mark, and then writes it.
        home.pause(at: mark) { home.pause(at: mark) { home.fail(with: .unavailable, at: mark) } }
        await #expect(throws: Denial.self) { try await admission.create(bob) { account } }
        home.fail(with: nil)
        #expect(try await AccountAccess(registers: regions).account(named: bob) == nil)

        try await admission.create(bob) { account }
        #expect(try await home.releaseTime(at: mark) == 5_000)
    }

    @Test func `a record has not moved while the closing region has it`() async throws {
        let regions = TwoRegions(otherRegions: [asia])
        try await regions.other.update(Ticket.self, key: "a") { $0 = Ticket() }
        try await Closings.requireMoved(Ticket.self, key: "a", in: regions)
        var closings = Closings()
        closings[asia] = Closings.Entry(into: "europe", isEmpty: false)
        try await regions.update(Closings.self, key: Closings.key) { $0 = closings }
        await #expect(throws: Denial.self) { try await Closings.requireMoved(Ticket.self, key: "a", in: regions) }
        try await Closings.requireMoved(Ticket.self, key: "b", in: regions)
    }
}
