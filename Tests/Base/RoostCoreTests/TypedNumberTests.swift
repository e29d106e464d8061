import Foundation
import RoostCore
import Testing

@Suite struct TypedNumberTests {
    private func expectLimit<Number: BoundedNumber>(_ limit: UInt64, of type: Number.Type) throws {
        #expect(Number(exactly: limit)?.rawValue == limit, "\(type)")
        #expect(Number(String(limit)) == .highest, "\(type)")
        #expect(try JSONDecoder().decode(type, from: Data("\(limit)".utf8)) == .highest)
        #expect(Number(clamping: -1).rawValue == 0, "\(type)")
        for value in [limit + 1, .max] {
            #expect(Number(exactly: value) == nil, "\(type)")
            #expect(Number(String(value)) == nil, "\(type)")
            #expect(Number(clamping: value) == .highest, "\(type)")
            #expect(throws: DecodingError.self) { try JSONDecoder().decode(type, from: Data("\(value)".utf8)) }
        }
    }

    @Test func `a number from outside is accepted up to the limit of its type`() throws {
        try expectLimit(1 << 40, of: StreamNumber.self)
        try expectLimit(1 << 44, of: WallTime.self)
        try expectLimit(1 << 52, of: Epoch.self)
        try expectLimit(1 << 52, of: SlotVersion.self)
        try expectLimit(1 << 52, of: GroupVersion.self)
        try expectLimit(1 << 32 - 1, of: BootCounter.self)
    }

    @Test(arguments: [0, 1, 1 << 63, UInt64.max])
    func `an id has any 64 bits and looks like the plain number in text and JSON`(bits: UInt64) throws {
        let id = DeviceID(bits)
        #expect("\(id)" == "\(bits)")
        #expect(DeviceID(String(bits)) == id)
        let json = try JSONEncoder().encode(["id": id])
        #expect(json == Data(#"{"id":\#(bits)}"#.utf8))
        #expect(try JSONDecoder().decode([String: DeviceID].self, from: json) == ["id": id])
    }

    @Test(arguments: ["", "-1", "1.0", " 1", "ff", "18446744073709551616"])
    func `text that is no number of 64 bits is no id`(text: String) {
        #expect(DeviceID(text) == nil)
    }

    @Test func `steps down stop at 0, and steps up pass the highest number`() {
        let (none, five): (StreamNumber, StreamNumber) = (0, 5)
        #expect([five.previous, five.next, five.advanced(by: -2), five.advanced(by: 2)] == [4, 6, 3, 7])
        #expect([none.previous, five.advanced(by: -6), five.advanced(by: .min)] == [0, 0, 0])
        #expect(StreamNumber.highest.next > .highest)
        #expect(StreamNumber.highest.advanced(by: .max) > .highest)
        #expect(Array(StreamNumber.highest.previous ... .highest).count == 2)
    }

    @Test func `a distance has a sign, and a count stops at 0`() {
        let (three, five): (StreamNumber, StreamNumber) = (3, 5)
        #expect(three.distance(to: five) == 2)
        #expect(five.distance(to: three) == -2)
        #expect([five.count(after: three), five.count(after: five), three.count(after: five)] == [2, 0, 0])
    }

    @Test func `times neither overflow nor give negative spans`() {
        let time: WallTime = 1500
        #expect(time.seconds == 1)
        #expect((time + .seconds(2)).milliseconds == 3500)
        #expect(time + TimeSpan(nanoseconds: .max) == WallTime.highest)
        #expect(WallTime(unchecked: .max) + .seconds(1) == WallTime.highest)
        #expect(time.since(500) == .seconds(1))
        #expect(time.since(1501) == .seconds(0))
        #expect(WallTime(unchecked: .max).since(0) == .milliseconds(Limits.wallMillisecondsMax))
    }
}
