import RoostCore
import RoostEncryption
import Testing

extension Vectors {
    func own(_ user: UserName, _ device: DeviceID) throws -> OwnDevice {
        let vector = try #require(devices.first { $0.user.user == user && $0.device == device })
        return try OwnDevice(
            user: user, device: device, signing: vector.signSecret.secret, agreement: vector.agreeSecret.secret)
    }

    /// The chain of a user after `count` entries.
    func chain(_ user: UserName, _ count: Int) throws -> DeviceChain {
        let vector = try #require(chains.first { $0.user.user == user })
        var chain = DeviceChain(user: user)
        try chain.append(contentsOf: vector.steps.prefix(count).map(\.entry.bytes))
        return chain
    }

    func prekey(_ own: OwnDevice) throws -> OwnPrekey {
        let vector = try #require(prekeys.first { $0.user.user == own.user && $0.device == own.device })
        return try OwnPrekey(
            id: vector.id, agreement: vector.agreeSecret.secret, kem: vector.kemSeed.secret, own: own)
    }
}

/// Random values in a given order, and nothing after them.
struct ScriptedRandomness: Randomness {
    private(set) var values: [[UInt8]]
    /// The results of ML-KEM, because swift-crypto does not take its random value.
    var encapsulations: [Encapsulation] = []

    init(_ values: [Vectors.Hex]) {
        self.values = values.map(\.bytes)
    }

    mutating func bytes(_ count: Int) -> [UInt8] {
        guard values.first?.count == count else {
            Issue.record("expected \(count) random bytes, have \(values.first?.count ?? 0)")
            return [UInt8](repeating: 0, count: count)
        }
        return values.removeFirst()
    }

    mutating func encapsulate(_ publicKey: [UInt8]) throws(Refused) -> Encapsulation {
        _ = bytes(32)
        guard !encapsulations.isEmpty else { throw Refused(.format, "no encapsulation is left") }
        return encapsulations.removeFirst()
    }
}
