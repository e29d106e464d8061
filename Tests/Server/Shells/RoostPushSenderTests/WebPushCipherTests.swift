import Crypto
import RoostCore
import RoostPushSender
import Testing

/// The values are those of RFC 8291, appendix A.
@Suite struct WebPushCipherTests {
    private static func bytes(_ text: String) -> [UInt8] { Base64URL.decode(text.utf8) ?? [] }

    private let publicKey = bytes(
        "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4")
    private let secret = bytes("BTBZMqHH6r4Tts7J_aSIgg")

    @Test func `the example of the RFC gives the same bytes`() throws {
        let body = try #require(WebPushCipher(publicKey: publicKey, secret: secret)).seal(
            Array("When I grow up, I want to be a watermelon".utf8),
            key: .init(rawRepresentation: Self.bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw")),
            salt: Self.bytes("DGv6ra1nlYgDCS1FRnbzlw"))
        let expected = """
            DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6Tlz\
            AC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN
            """
        #expect(Base64URL.encode(body) == expected)
    }

    @Test func `each push has a new salt and a new key`() throws {
        let cipher = try #require(WebPushCipher(publicKey: publicKey, secret: secret))
        let (first, second) = (try cipher.seal([1]), try cipher.seal([1]))
        #expect(first[..<16] != second[..<16])
        #expect(first[21..<86] != second[21..<86])
    }

    @Test func `a point outside the curve is refused`() {
        #expect(WebPushCipher(publicKey: publicKey.dropLast() + [0], secret: secret) == nil)
    }
}
