import RoostAPI
import RoostAdmin
import RoostClient
import RoostCore
import RoostEncryption
import RoostFuzzing
import RoostMedia
import RoostOperator
import RoostRegisters
import RoostTestSize
import RoostTyping
import Testing

/// Fuzzes the parsers that have no machine behind them.
@Suite struct ParserFuzzTests {
    /// `read` returns what it has understood in the form of an input, or refuses. It must understand that alike.
    private func fuzz(_ seeds: [[UInt8]], count: Int = 7000, read: ([UInt8]) throws -> [UInt8]?) throws {
        for seed in seeds { try #require(try read(seed) != nil) }
        var taken = 0
        for number in TestSize.sample(0..<count) {
            let input = Mutator.variant(number, of: seeds)
            guard case .success(let output?) = Result(catching: { try read(input) }) else { continue }
            let isAlike = try read(output) == output
            try #require(isAlike && output.count <= 4 * input.count + 64, "\(text(input).debugDescription)")
            if !seeds.contains(input) { taken += 1 }
        }
        #expect(taken > 0)
    }

    private func fuzz(texts: String..., read: (String) throws -> String?) throws {
        try fuzz(texts.map { Array($0.utf8) }) { try read(text($0)).map { Array($0.utf8) } }
    }

    private func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

    @Test func `an imported list of users survives an export`() throws {
        func sheet(_ rows: [[String]]) -> String {
            Spreadsheet.header(["user", "display name", "email", "mobile"]) + rows.map(Spreadsheet.line).joined()
        }
        let usual = sheet([["ada", "=Ada; \"É\", 'L", "ada@example.org", "+4915112345678"], ["bob", "Bob", "", ""]])
        let wide: [UInt8] = usual.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let other = "sep=;\nlogin;password;surname;state\nada;\"long;secret\";\"A\nB\";active"
        func exported(_ bytes: [UInt8]) throws -> [UInt8]? {
            let users: [UserRow] = try UserSheet(bytes).rows.map(\.user)
            return Array(sheet(users.map { [$0.name, $0.displayName, $0.email ?? "", $0.mobile ?? ""] }).utf8)
        }
        #expect(try exported(wide) == Array(usual.utf8))
        try fuzz([Array(usual.utf8), wide, Array(other.utf8)], count: 3500, read: exported)
    }

    @Test(arguments: ["\u{301}x, y", "x, y\u{600}", "x\"\u{301}y", "\u{301}x", "x\u{D4E}"])
    func `a character that joins its neighbour hides no separator or quotation mark`(name: String) throws {
        let file = Spreadsheet.header(["user", "display name", "email"]) + Spreadsheet.line(["ada", name, "a@b.org"])
        #expect(try UserSheet(Array(file.utf8)).rows.map(\.user.email) == ["a@b.org"])
    }

    @Test func `links of invitations and resets`() throws {
        let secret = String(repeating: "0a1b", count: 8)
        let (invitation, reset) = ("https://chat.test/#invite=\(secret)", "http://[::1]:7400/#reset=ada.\(secret)")
        try fuzz(texts: "See <\(invitation)>.", secret) { InvitationAnswer.id(in: $0) }
        try fuzz(texts: "(\(reset)), www.chat.test") { Typed.links(in: $0).first }
        try fuzz(texts: invitation, reset) { RoostClient.node(ofLink: $0) }
    }

    @Test func `join tokens, as text and behind their checksum`() throws {
        func token(_ body: [UInt8]) -> String { "roost-join-" + Base64URL.encode(body + SHA256.hash(body).prefix(4)) }
        let secret = [UInt8](repeating: 7, count: 48)
        let body = secret + Array("chat.test:7401".utf8)
        try fuzz([body]) { JoinToken(token($0)).map { secret + Array($0.address.utf8) } }
        try fuzz(texts: token(body)) { text in
            guard let read = JoinToken(text) else { return nil }
            #expect(read.address == "chat.test:7401")
            return text
        }
    }

    @Test func `recovery codes, names, numbers and polls`() throws {
        var random = GeneratedRandomness(SeededRandom(seed: 1))
        try fuzz(texts: RecoveryCode(random: &random).shown) { try RecoveryCode(typed: $0).shown }
        try fuzz(texts: " @Ada.1") { Typed.name($0)?.text }
        try fuzz(texts: "tel:0049 (0) 151-12345678") { Typed.mobile($0)?.text }
        try fuzz(texts: RoostClient.Poll.text(question: "When?", options: ["1", "2", "3"], allowsSeveral: true)) {
            guard let poll = RoostClient.Poll(text: $0, reactions: ["ada": $0]) else { return nil }
            return RoostClient.Poll.text(
                question: poll.question, options: poll.options.map(\.text), allowsSeveral: poll.allowsSeveral)
        }
    }

    @Test func `restored files, quotas and backlogs`() throws {
        let file = StoredFile(length: 3, digests: SHA256.hash([1, 2, 3]), keptUntil: 5000)
        try fuzz([RestoredPart(0, of: file, bytes: [1, 2, 3]).encode()]) { try RestoredPart(decoding: $0).encode() }
        try fuzz([Quotas().encode()]) { try Quotas(decoding: $0).encode() }
        let ada = try #require(Address("ada"))
        var seed = GroupBacklog()
        _ = seed.add([
            .init(to: ada, since: 1, first: 1, numbers: 2...5), .init(to: ada, since: 1, first: 1, numbers: 8...9),
        ])
        try fuzz([seed.encode()]) { bytes in
            var backlog = try GroupBacklog(decoding: bytes)
            backlog.settle([ada], upTo: 3)
            return backlog.add([]) ? backlog.encode() : nil
        }
    }
}
