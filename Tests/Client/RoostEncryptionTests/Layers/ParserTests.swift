import Foundation
import RoostCore
import RoostEncryption
import RoostTestSize
import Testing

/// Feeds every parser with random bytes, and with genuine bytes that were damaged. Nothing may trap.
@Suite struct ParserTests {
    private static let parsers: [@Sendable ([UInt8]) throws -> Void] = [
        { _ = try PersonBody($0) }, { _ = try GroupBody($0) }, { _ = try RatchetHeader($0) }, { _ = Content($0) },
        { _ = try SessionRecord([0] + $0) }, { _ = try SessionRecord($0) }, { _ = MessageID($0) },
        {
            var chain = DeviceChain(user: .test("alice"))
            try chain.append($0)
        },
        { _ = try LinkCode(typed: String(decoding: $0, as: UTF8.self)) },
        { _ = try GroupNews(event: $0, in: Address(group: 7)) },
        { _ = try JSONDecoder().decode(MembersAnswer.self, from: Data($0)) },
        { _ = try JSONDecoder().decode(KeysAnswer.self, from: Data($0)) },
        { bytes in
            let key = SecretBytes([UInt8](repeating: 1, count: 32))
            let route = Route(from: .test("alice"), device: 1, to: Address(.test("bob")))
            _ = try Payload(opening: bytes, key: key, route: route)
        },
    ]

    /// An event and an answer about keys in one object, with the highest numbers.
    private static let answer = """
        {"version":4294967295,"event":"added","by":"alice","members":["bob"],"device":"18446744073709551615",\
        "signature":"AAAA","invitedAt":4294967295,"list":["alice","bob"],"hasLink":true,"user":"bob",\
        "identity":"AAAA","length":9223372036854775807,"from":-1,"entries":["AAAA"]}
        """
    private static let members =
        #"{"group":"~0000000000000007","version":"4294967295","hasLink":false,"members":[{"user":"bob"}]}"#

    @Test func `random and damaged bytes never trap`() throws {
        var dice = SeededRandom(seed: 5)
        let vectors = try Vectors.all.get()
        var genuine =
            vectors.bodies.map(\.body.bytes) + vectors.group.messages.map(\.body.bytes)
            + vectors.chains.flatMap { $0.steps.map(\.entry.bytes) } + vectors.bodies.map { Array($0.content.utf8) }
        genuine += vectors.prekeys.map(\.prekey.bytes) + [Array(Self.answer.utf8), Array(Self.members.utf8)]
        var random = GeneratedRandomness(dice)
        let party = try OwnDevice(user: .test("bob"), device: 11, random: &random).party
        for round in 0..<(TestSize.isLong ? 4000 : 600) {
            var bytes = round % 2 == 0 ? (0..<dice.below(400)).map { _ in UInt8(dice.below(256)) } : []
            if round % 2 == 1 {
                bytes = genuine[dice.below(genuine.count)]
                for _ in 0...dice.below(4) {
                    let start = dice.below(bytes.count)
                    let end = min(bytes.count, start + [0, 1, 4, 8, 32][dice.below(5)])
                    let filling = [UInt8](
                        repeating: [0, 255, 1, UInt8(ascii: "9")][dice.below(4)], count: dice.below(9))
                    bytes.replaceSubrange(start..<end, with: filling)
                    if bytes.isEmpty { bytes = [1] }
                }
            }
            for parse in ParserTests.parsers { _ = code { try parse(bytes) } }
            _ = code { _ = try CheckedPrekey(bytes, of: party) }
        }
    }
}
