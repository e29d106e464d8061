import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import Testing

struct ResumptionTests {
    private let group = Address(group: 7)
    private let time: WallTime = 1_800_000_000_000

    private func adjusted(_ items: [CopyItem], of whole: Address, at time: WallTime) -> [CopyItem] {
        var items = items
        let origin = ClusterID(high: 1, low: 1)
        let restoration = Restoration(origin: origin, generation: 1, backupAt: 1, restoredAt: time, isUnderWay: true)
        Resumption.adjust(&items, of: whole, restoration: restoration)
        return items
    }

    private func values(_ value: [UInt8], of whole: Address, at time: WallTime) -> [[UInt8]] {
        adjusted([.register(whole, RegisterState(value: value))], of: whole, at: time).compactMap {
            if case .register(_, let state) = $0 { state.value } else { nil }
        }
    }

    @Test func `the records of the former hosts are left out`() {
        let kinds: [StoredKind] = [.certificate, .challenges, .filled, .joins, .signUp]
        let items: [CopyItem] = kinds.map { .register(group.part($0), RegisterState(value: [1])) }
        #expect(adjusted(items, of: group, at: time) == items.suffix(1).map { $0 })
    }

    private func list(of count: Int) throws -> Group {
        let users = (0..<count).compactMap { Address(String(repeating: "a", count: 60) + "\(1000 + $0)") }
        return try Group.create(by: users[0], name: "hens", with: Array(users[1...]), id: 1, at: 1).get()
    }

    @Test func noDeviceWaitsForAMessageThatTheBackupLacks() throws {
        let user = try #require(Address("bob"))
        var stream = StreamCopy(
            key: StreamKey(device: 1, stream: 1), sender: user,
            watermarks: [.init(by: .deleted, upTo: 2), .init(by: .device(5), upTo: 12)],
            lost: [.init(from: 7, upTo: 7)], pending: [5, 9])
        let items = adjusted([.stream(user, stream)], of: user, at: time)
        stream.lost = [.init(from: 3, upTo: 4), .init(from: 6, upTo: 8), .init(from: 10, upTo: 12)]
        #expect(items == [.stream(user, stream)])
    }

    @Test func `what no device has got of a group stays a gap, whose closing is reported`() throws {
        let user = try #require(Address("bob"))
        var stream = StreamCopy(
            key: StreamKey(device: 1, stream: 1), sender: group,
            watermarks: [.init(by: .deleted, upTo: 2), .init(by: .device(5), upTo: 4)],
            lost: [.init(from: 8, upTo: 8)], pending: [7, 11])
        let items = adjusted([.stream(user, stream)], of: user, at: time)
        stream.lost.insert(.init(from: 3, upTo: 4), at: 0)
        #expect(items == [.stream(user, stream)])
    }

    @Test func aSecondRestoreOfOneBackupUsesNoNumberAndNoVersionAgain() throws {
        let saved = try list(of: 2).encode()
        let (first, second) = (values(saved, of: group, at: time), values(saved, of: group, at: time + .seconds(60)))
        let versions = try [first, second].map { try Group(decoding: $0[0]).version }
        let numbers = try [first, second].map { try GroupOrder(decoding: $0[1]).next }
        #expect(versions[0].distance(to: versions[1]) == 60)
        #expect(numbers[0].distance(to: numbers[1]) == 60 * 256)
    }

    @Test func theLargestListStillFitsItsRegister() throws {
        let saved = try list(of: Limits.groupMembersMax).encode()
        var restored = try Group(decoding: values(saved, of: group, at: .highest)[0])
        restored.markPublished([(restored.version, .highest)])
        #expect(restored.count == Limits.groupMembersMax)
        #expect(restored.encode().count <= RegisterState.valueBytesMax)
    }

    @Test func anOldBackupCostsNoDevice() throws {
        let name = try #require(UserName("bob"))
        let hash = [UInt8](repeating: 1, count: 32)
        var account = Account(
            name: name, password: .none,
            devices: [.init(id: 1, secretHash: hash, addedAt: 2), .init(id: 2, secretHash: hash, addedAt: 2)])
        account.visit(by: 1, wallTime: time - .days(40), idleDays: 30)
        var restored = try Account(decoding: values(account.encode(), of: Address(name), at: time)[0])
        account.visit(by: 1, wallTime: time, idleDays: 30)
        restored.visit(by: 1, wallTime: time, idleDays: 30)
        #expect(account.devices.count == 1)
        #expect(restored.devices.count == 2)
    }
}
