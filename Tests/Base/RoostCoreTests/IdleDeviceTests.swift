import RoostCore
import Testing

/// An idle device is removed after a warning, but never the last one of an account.
@Suite struct IdleDeviceTests {
    private static func day(_ number: UInt64) -> WallTime { WallTime(clamping: number * 24 * 3600 * 1000) }
    private let phone: DeviceID = 1
    private let drawer: DeviceID = 2
    private var account: Account

    init() throws {
        account = Account(
            name: try #require(UserName("bob")), password: .none,
            devices: [1, 2].map {
                .init(id: $0, secretHash: [UInt8](repeating: 1, count: 32), addedAt: Self.day(100))
            })
    }

    private mutating func visit(_ device: DeviceID, day: UInt64) {
        account.visit(by: device, wallTime: Self.day(day), idleDays: 30)
    }

    private var ids: [DeviceID] { account.devices.map(\.id) }

    @Test mutating func `the other devices are warned a week before`() throws {
        visit(phone, day: 122)
        #expect(account.endingDevices(idleDays: 30).isEmpty)
        visit(phone, day: 123)
        let ending = try #require(account.endingDevices(idleDays: 30).first)
        #expect(ending.id == drawer && ending.endsAt == Self.day(130))
        visit(phone, day: 129)
        #expect(ids == [phone, drawer])
        visit(phone, day: 130)
        #expect(ids == [phone])
    }

    @Test mutating func `even after months, there is a warning first`() {
        visit(phone, day: 300)
        #expect(ids == [phone, drawer] && account.endingDevices(idleDays: 30).map(\.id) == [drawer])
        visit(phone, day: 306)
        #expect(ids == [phone, drawer])
        visit(phone, day: 307)
        #expect(ids == [phone])
    }

    @Test mutating func `a device that connects in time stays`() {
        visit(phone, day: 125)
        visit(drawer, day: 129)
        #expect(account.endingDevices(idleDays: 30).isEmpty)
        visit(phone, day: 140)
        #expect(ids == [phone, drawer])
    }

    @Test mutating func `the last device of an account stays, no matter how long it is idle`() {
        _ = account.remove(drawer)
        visit(phone, day: 5000)
        #expect(ids == [phone] && account.endingDevices(idleDays: 30).isEmpty)
    }

    @Test mutating func `a visit is recorded at most once a day`() {
        visit(phone, day: 101)
        let before = account
        account.visit(by: phone, wallTime: Self.day(101) + .milliseconds(5), idleDays: 30)
        #expect(account == before)
        visit(phone, day: 102)
        #expect(account != before)
    }

    @Test mutating func `without a limit nothing happens, and the maximum time does not trap`() throws {
        account.visit(by: phone, wallTime: WallTime(unchecked: .max), idleDays: 0)
        #expect(ids == [phone, drawer] && account.devices[0].seenAt == 0)
        account.visit(by: phone, wallTime: WallTime(unchecked: .max), idleDays: 30)
        #expect(try Account(decoding: account.encode()) == account)
    }
}
