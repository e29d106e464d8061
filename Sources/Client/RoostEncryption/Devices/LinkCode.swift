import RoostCore

/// The code that a person carries from a new device to an old one. The server never sees it, so it can forge no tag.
public struct LinkCode: Equatable, Sendable, CustomStringConvertible, CustomReflectable {
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".utf8)
    private static let length = 20
    /// How long a code is valid.
    public static let lifetime = TimeSpan.seconds(10 * 60)

    private let characters: [UInt8]

    /// Makes a new code of 100 random bits.
    public init(random: inout some Randomness) {
        characters = random.bytes(LinkCode.length).map { LinkCode.alphabet[Int($0 & 31)] }
    }

    /// Reads a code that a person typed, with or without spaces.
    public init(typed: String) throws(Refused) {
        let characters = typed.uppercased().utf8.filter { !" -\t\n".utf8.contains($0) }
        guard characters.count == LinkCode.length, characters.allSatisfy(LinkCode.alphabet.contains) else {
            throw Refused(.format, "a code has 20 characters: letters, and 2 to 7")
        }
        self.characters = characters
    }

    /// The code itself, in groups of four. Keep it out of logs.
    public var shown: String {
        stride(from: 0, to: characters.count, by: 4)
            .map { String(decoding: characters[$0..<$0 + 4], as: UTF8.self) }.joined(separator: " ")
    }

    /// The tag of the new device over its keys.
    public func request(from device: DeviceParty) -> [UInt8] {
        tag([UInt8](joining: .text("Roost 1 link request"), device.who))
    }

    /// The tag of the old device over the hash of the entry that adds the new one.
    public func answer(to head: [UInt8]) -> [UInt8] {
        tag([UInt8](joining: .text("Roost 1 link answer"), head))
    }

    /// Refuses another tag than the expected one.
    public static func check(_ tag: [UInt8], expected: [UInt8]) throws(Refused) {
        guard SecretBytes(tag) == SecretBytes(expected) else {
            throw Refused(.signature, "the other device has another code, account or key")
        }
    }

    private func tag(_ data: [UInt8]) -> [UInt8] {
        Primitives.hmac(SecretBytes(characters), data).bytes
    }

    /// Says only that there is a code.
    public var description: String { "a code" }

    /// Hides the code from `dump`.
    public var customMirror: Mirror { Mirror(self, children: []) }
}
