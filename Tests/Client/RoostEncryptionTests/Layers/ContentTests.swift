import Foundation
import RoostCore
import RoostEncryption
import RoostFiles
import Testing

/// Tests the JSON inside payloads.
@Suite struct ContentTests {
    private static let id = #"AAAAAAAAAAAAAAAAAAAAAA=="#

    @Test(arguments: [
        "", "null", "7", "[]", #""text""#, "{", #"{"type":7}"#, #"{"type":"text"}"#, #"{"type":"text","text":7}"#,
        #"{"type":"toString"}"#, #"{"type":"text","text":"x","about":"AAAA"}"#,
        #"{"type":"text","text":"x","about":null}"#,
        #"{"type":"text","text":"x","lifetimeS":-1}"#, #"{"type":"text","text":"x","lifetimeS":31536001}"#,
        #"{"type":"reaction","about":"\#(id)","text":null}"#, #"{"type":"hologram"}"#,
        #"{"type":"group keys","keys":{"length":1}}"#,
        #"{"type":"text","x":"\u000\","text":"x","y":"\u000\"}"#,
        #"{"type":"group keys","keys":[{"group":"~1","user":"a","device":"1","chain":"AA==","n":0,"public":"AA=="}]}"#,
        #"{"type":"resend","ids":["AAAA"]}"#, String(repeating: "[", count: 60_000),
    ])
    func `strange content is unknown, never an error`(json: String) {
        #expect(Content(Array(json.utf8)) == .unknown)
    }

    @Test func `content that is no text is unknown`() {
        #expect(Content([0xFF, 0xFE]) == .unknown)
        let ids = Array(repeating: "\"\(ContentTests.id)\"", count: 201).joined(separator: ",")
        #expect(Content(Array(#"{"type":"resend","ids":[\#(ids)]}"#.utf8)) == .unknown)
    }

    @Test(arguments: [#""text":"no""#, #""t\u0065xt" :"no""#, #""x":{"y":"}"},"text":"no""#])
    func `a field that is there twice shows no other text than in a browser`(rest: String) {
        let content: Content = Content(Array(#"{"type":"text","text":"yes",\#(rest)}"#.utf8))
        #expect(content == .unknown)
    }

    @Test func `each object has its own names`() {
        let json: String = #"{"x":[{"text":1},{"text":"\\"}],"type":"text","t\u0065xt":"{:"}"#
        #expect(Content(Array(json.utf8)) == .text("{:"))
    }

    @Test func `an ignored field cannot hide the bytes of another plaintext`() {
        let start: [UInt8] = Array(#"{"type":"text","text":"yes","x":"a"#.utf8)
        for byte: UInt8 in [0x01, 0x80, 0xFF] {
            let json: [UInt8] = start + [byte, UInt8(ascii: "\""), UInt8(ascii: "}")]
            #expect(Content(json) == .unknown)
        }
    }

    @Test func `a long run of combining marks is never compared or hashed`() {
        func cpuSeconds(_ work: () -> Void) -> Double {
            var (start, end) = (timespec(), timespec())
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &start)
            work()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &end)
            return Double(end.tv_sec - start.tv_sec) + Double(end.tv_nsec - start.tv_nsec) / 1e9
        }
        func run(_ count: Int) -> String {
            "a" + String(repeating: "\u{301}", count: count) + String(repeating: "\u{316}", count: count)
        }
        let marks = run(15_000)
        // Hashing sorts the marks, in quadratic time. So a third of the run takes a ninth as long, on any machine.
        let hashing = cpuSeconds { _ = run(5000).hashValue }
        let parsing = cpuSeconds { #expect(Content(Array(#"{"type":"\#(marks)"}"#.utf8)) == .unknown) }
        #expect(parsing < hashing)
        let named = #"{"type":"text","text":"x\"","\#(marks)\"" :1}"#
        for json in [Array(named.utf8), Array(named.data(using: .utf16LittleEndian) ?? Data())] {
            let content = Content(json)
            #expect(content == .unknown)
        }
        #expect(Content(Array(#"{"text":"\#(marks)\":","type":"text","é":1}"#.utf8)) == .text(marks + "\":"))
    }

    @Test func `fields that a type does not have are ignored`() {
        #expect(Content(Array(#"{"type":"text","text":"x","keys":5,"new":[1]}"#.utf8)) == .text("x"))
    }

    @Test func `an answer about keys is read, with any numbers`() throws {
        func answer(_ length: String, _ from: String) throws -> KeysAnswer {
            let json = #"""
                {"user": "bob", "identity": "AAE=", "length": \#(length), "from": \#(from), "entries": ["AgM="],
                 "prekeys": [{"device": "18446744073709551615", "prekey": "BA=="}, {"device": "-1", "prekey": ""}]}
                """#
            return try JSONDecoder().decode(KeysAnswer.self, from: Data(json.utf8))
        }
        let expected = KeysAnswer(
            user: .test("bob"), identity: [0, 1], length: 70, from: 64, entries: [[2, 3]], prekeys: [.highest: [4]])
        #expect(try answer("70", "64") == expected)
        var random = GeneratedRandomness(SeededRandom(seed: 1))
        var session = EncryptedSession(own: try OwnDevice(user: .test("bob"), device: 1, random: &random))
        let numbers = ["0", "-1", "9223372036854775807", "-9223372036854775808"]
        for length in numbers {
            for from in numbers {
                _ = session.connected(now: 0, random: &random)
                let keys = try answer(length, from)
                _ = session.answered(.fetchKeys(keys.user, from: 0), with: .keys(keys), now: 0, random: &random)
                #expect(session.keys.ownChain.entries.isEmpty)
            }
        }
    }

    @Test func `every content is read as it was written`() throws {
        let id = try #require(MessageID([UInt8](0..<16)))
        let hash = [UInt8](0..<32)
        let file = SharedFile(
            id: try #require(FileID(hash)), key: try #require(FileKey(hash)),
            layout: try #require(FileLayout(size: 1 << 40)),
            name: "a\u{0}<b>/..\\.jpg", mediaType: "image/jpeg", preview: [1, 2],
            voice: .init(milliseconds: .max, waveform: [0, 255]))
        let group = try #require(Address("~5f0c2a91d3e4b687"))
        let key = SenderKey(chain: SecretBytes(hash), next: 1000, publicKey: hash)
        let keys = GroupKeys(
            keys: [.init(group: group, user: .test("bob"), device: .highest, senderKey: key)],
            lists: [.init(group: group, version: .max, hash: hash)])
        let marks = Content.Marks(about: id, isForwarded: true, lifetimeSeconds: 60)
        let contents: [Content] = [
            .text("\"\\\u{1F600}\n"), .text("", marks), .file(file, marks), .edit(id, "x"), .deletion(id),
            .reaction(id, "👍"), .lifetime(0), .erasure(), .answer, .groupKeys(keys), .fileRequest(file.id),
            .fileAnswer(file.id, isThere: true), .fileAnswer(file.id, isThere: false), .resend([id]),
            .resent(id, [1, 2, 3], to: Address(group: 7)), .resent(id, nil), .deletion(id, author: "bob"),
            .wantedFiles([FileWish(file.id), FileWish(for: file, by: .test("bob"))]), .suppliedFiles([file.id]),
            .transfer(id: id.bytes, head: nil), .transfer(id: id.bytes, head: file),
            .transferReport(TransferReport(id: id.bytes, messages: .max, files: 0, deleted: 2, state: "done")),
            .transferStopped(id: id.bytes),
        ]
        for content in contents { #expect(Content(try content.json()) == content) }
        for tooLong: Content in [.text(String(repeating: "x", count: 65_537)), .lifetime(.max), .unknown] {
            #expect(throws: Refused.self) { try tooLong.json() }
        }
    }
}
