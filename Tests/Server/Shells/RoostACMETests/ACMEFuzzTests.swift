import RoostACME
import RoostCore
import RoostFuzzing
import RoostTestSize
import Testing

@Suite struct ACMEFuzzTests {
    private static let date = "Thu, 01 Jan 1970 00:00:09 GMT"
    private static let problem = #"{"type":"a:b","detail":"no\u0041","subproblems":[{"detail":"no"}]}"#
    /// It serves as an order and as an authorization.
    private static let object = """
        {"status":"pending","authorizations":["proof"],"finalize":"finalize","identifier":{"type":"dns","value":"a"},
        "challenges":[{"type":"http-01","url":"u","status":"pending","token":"0123456789abcdefghijklmn"}]}
        """

    private func answer(_ body: [UInt8], status: Int = 200) -> ACMEAnswer {
        let fields = ["replay-nonce": "n", "location": "order", "date": Self.date, "retry-after": "1"]
        return ACMEAnswer(status: status, fields: fields, body: body)
    }

    @Test func `fuzzed answers end an order with a certificate or a harmless line`() async throws {
        let valid = answer(Array(Self.object.replacing("pending", with: "valid").utf8))
        var issued = 0
        for number in TestSize.sample(0..<2100) {
            let (seed, status) = number % 3 == 0 ? (Self.problem, 503) : (Self.object, 200)
            let fuzzed = answer(Mutator.variant(number, of: [Array(seed.utf8)]), status: status)
            let authority = ACMEOrderTests.Authority(["new": [fuzzed], "proof": [fuzzed, valid]])
            do {
                _ = try await authority.place()
                issued += 1
            } catch let failure as ACMEFailure {
                try #require(failure.text.unicodeScalars.allSatisfy { ShownText.allows($0) }, "variant \(number)")
            }
        }
        #expect(issued > 0)
    }

    @Test(arguments: [250, 10_000])
    func `nested problems do not exhaust the stack`(depth: Int) async {
        let text = String(repeating: #"{"subproblems":["#, count: depth) + String(repeating: "]}", count: depth)
        let authority = ACMEOrderTests.Authority(["new": [answer(Array(text.utf8), status: 400)]])
        await #expect(throws: ACMEFailure.self) { try await authority.place() }
    }

    @Test func `no fuzzed date asks for a pause of more than a week`() throws {
        for number in TestSize.sample(0..<14_000) {
            let text = String(decoding: Mutator.variant(number, of: [Array(Self.date.utf8), [0x39]]), as: UTF8.self)
            let seconds = ACMEAnswer(status: 503, fields: ["retry-after": text], body: []).retryAfterSeconds(now: 5)
            try #require((0...7 * 86400).contains(seconds ?? 0), "\(text)")
        }
    }
}
