import RoostCore
import RoostEncryption
import Testing

/// Tests device chains, link codes and prekeys with forged input.
@Suite struct DeviceChainTests {
    private var random = GeneratedRandomness(SeededRandom(seed: 3))
    private let alice = UserName.test("alice")

    private mutating func device(_ id: DeviceID) throws -> OwnDevice {
        try OwnDevice(user: alice, device: id, random: &random)
    }

    @Test mutating func `a chain has 1 to 6 devices, and each is signed by one of them`() throws {
        let devices = try (1...7).map { try device(DeviceID($0)) }
        let (first, second) = (devices[0], devices[1])
        var chain = DeviceChain(user: alice)
        func refusal(_ entry: [UInt8]) -> Refused.Code? {
            var chain = chain
            return code { try chain.append(entry) }
        }
        #expect(refusal(try chain.entry(adding: 1, first.keys, by: second)) == .chain)
        #expect(refusal(try chain.entry(removing: 1, by: first)) == .chain)
        let ofBob = DeviceChain(user: .test("bob"))
        #expect(refusal(try ofBob.entry(adding: 1, first.keys, by: first)) == .chain)
        for device in devices.prefix(6) {
            try chain.append(try chain.entry(adding: device.device, device.keys, by: first))
        }
        #expect(refusal(try chain.entry(adding: 7, devices[6].keys, by: first)) == .chain)
        let thief = try OwnDevice(user: alice, device: 1, random: &random)
        #expect(refusal(try chain.entry(removing: 2, by: thief)) == .signature)
        for device: DeviceID in [2, 3, 4, 5, 6] { try chain.append(try chain.entry(removing: device, by: first)) }
        #expect(refusal(try chain.entry(removing: 1, by: first)) == .chain)
        #expect(refusal(try chain.entry(adding: 2, second.keys, by: first)) == .chain)
        #expect(chain.devices.map(\.id) == [1])
    }

    @Test mutating func `an entry with any byte changed, missing or added is refused`() throws {
        let own = try device(1)
        var chain = DeviceChain(user: alice)
        try chain.append(try chain.entry(adding: 1, own.keys, by: own))
        let entry = try chain.entry(adding: 2, try device(2).keys, by: own)
        let before = chain
        for place in entry.indices {
            #expect(code { try chain.append(flipped(entry, at: place, bit: UInt8(place % 8))) } != nil, "byte \(place)")
        }
        for count in entry.indices { #expect(code { try chain.append(Array(entry.prefix(count))) } == .format) }
        #expect(code { try chain.append(entry + [0]) } == .format)
        // Either all entries are appended, or none.
        #expect(code { try chain.append(contentsOf: [entry, entry]) } == .chain)
        #expect(chain == before)
        try chain.append(entry)
        #expect(code { try chain.append(entry) } == .chain)
    }

    @Test mutating func `a link code is read as people type it`() throws {
        let code = LinkCode(random: &random)
        #expect(try LinkCode(typed: " \(code.shown.lowercased())\n") == code)
        #expect(code.shown.count == 24)
        for typed in ["", "ABCD", code.shown + "A", String(code.shown.dropLast()) + "1", "ÄBCD EFGH IJKL MNOP QRST"] {
            #expect(throws: Refused.self, "\(typed)") { try LinkCode(typed: typed) }
        }
        #expect(!"\(code)".contains(code.shown))
    }

    @Test mutating func `a server cannot answer a link code`() throws {
        let party = try device(2).party
        let (real, guessed) = (LinkCode(random: &random), LinkCode(random: &random))
        try LinkCode.check(real.request(from: party), expected: real.request(from: party))
        let forged = guessed.request(from: party)
        #expect(throws: Refused.self) { try LinkCode.check(forged, expected: real.request(from: party)) }
        #expect(throws: Refused.self) { try LinkCode.check([], expected: real.request(from: party)) }
    }
}
