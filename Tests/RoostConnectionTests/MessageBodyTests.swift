import Foundation
import RoostConnection
import RoostFiles
import Testing

/// Tests how a message carries a file.
@Suite struct MessageBodyTests {
    private static func reference() throws -> FileReference {
        FileReference(
            id: try #require(FileID([UInt8](repeating: 1, count: 32))),
            key: try #require(FileKey([UInt8](repeating: 2, count: 32))),
            layout: try #require(FileLayout(size: 2_100_000)), name: "photo.jpg", mediaType: "image/jpeg")
    }

    private static let id = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="
    private static let key = "AgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgI="

    @Test func `a file has the documented bytes`() throws {
        let body = MessageBody(text: "photo.jpg, 2 MiB", payload: .file(try MessageBodyTests.reference()))
        let bytes = try #require(body.bytes)
        let json =
            #"{"id":"\#(MessageBodyTests.id)","key":"\#(MessageBodyTests.key)","mediaType":"image/jpeg","#
            + #""name":"photo.jpg","size":"2100000","type":"file"}"#
        #expect(String(decoding: bytes, as: UTF8.self) == "photo.jpg, 2 MiB\0\u{1}" + json)
        #expect(MessageBody(bytes) == body)
    }

    @Test func `every field of a reference survives`() throws {
        var reference = try MessageBodyTests.reference()
        reference.preview = (0..<FileReference.previewBytesMax).map { UInt8(truncatingIfNeeded: $0) }
        reference.voice = .init(milliseconds: 61_000, waveform: Array(0...255))
        let body = MessageBody(text: "voice", payload: .file(reference))
        let bytes = try #require(body.bytes)
        #expect(bytes.count < 32 * 1024)
        #expect(MessageBody(bytes) == body)
    }

    /// The browser client is tested with the same file.
    @Test func `all clients read the same files in the same messages`() throws {
        struct Vector: Decodable {
            struct File: Decodable {
                let id: String
                let key: String
                let size: Int
                let name: String
                let mediaType: String
                let preview: String
                let durationMs: UInt32?
                let waveform: String
            }
            let why: String
            let body: String
            let text: String
            let file: File?
        }
        func hex(_ bytes: [UInt8]) -> String { bytes.map { String(format: "%02x", $0) }.joined() }
        var url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<2 { url.deleteLastPathComponent() }
        let json = try Data(contentsOf: url.appending(path: "Vectors/files-in-messages.json"))
        let vectors = try JSONDecoder().decode([Vector].self, from: json)
        #expect(vectors.count > 10)
        for vector in vectors {
            let body = MessageBody(Array(vector.body.utf8))
            #expect(body.text == vector.text, "\(vector.why)")
            guard let file = vector.file else {
                #expect(body.payload == .unknown, "\(vector.why)")
                continue
            }
            guard case .file(let found) = body.payload else {
                Issue.record("\(vector.why): no file")
                continue
            }
            #expect(hex(found.id.bytes) == file.id && hex(found.key.bytes) == file.key, "\(vector.why)")
            #expect(found.layout.size == file.size && found.name == file.name, "\(vector.why)")
            #expect(found.mediaType == file.mediaType && hex(found.preview) == file.preview, "\(vector.why)")
            #expect(found.voice?.milliseconds == file.durationMs, "\(vector.why)")
            #expect(hex(found.voice?.waveform ?? []) == file.waveform, "\(vector.why)")
        }
    }

    @Test func `requests and answers survive`() throws {
        let id = try #require(FileID([UInt8](repeating: 1, count: 32)))
        for payload in [
            MessageBody.Payload.fileRequest(id), .fileAnswer(id, isThere: true), .fileAnswer(id, isThere: false),
        ] {
            let body = MessageBody(text: "again, please", payload: payload)
            #expect(MessageBody(try #require(body.bytes)) == body)
        }
    }

    @Test func `an ordinary message is its text`() {
        #expect(MessageBody(text: "hello").bytes == Array("hello".utf8))
        #expect(MessageBody(Array("hello".utf8)) == MessageBody(text: "hello"))
        #expect(MessageBody([]) == MessageBody(text: ""))
        #expect(MessageBody(text: "a\0b").bytes == nil)
    }

    @Test(arguments: [
        "\0", "\0\u{2}{}", "\0\u{1}", "\0\u{1}{}", "\0\u{1}[]", #"\0"# + "\0\u{1}{\"type\":\"poll\"}",
        "\0\u{1}{\"type\":\"file\"}", "\0\u{1}{\"type\":\"file request\",\"id\":\"AQ==\"}",
    ])
    func `a payload that this app does not know leaves the text`(rest: String) {
        let body = MessageBody(Array(("a poll" + rest).utf8))
        #expect(body.payload == .unknown && body.text.hasPrefix("a poll"))
    }

    @Test(arguments: [
        ("size", #""-1""#), ("size", #""9223372036854775807""#), ("size", "5"), ("size", #""x""#), ("key", #""AQ==""#),
        ("id", #""""#), ("durationMs", "-1"), ("durationMs", "4294967296"),
        ("preview", "\"\(Data(count: FileReference.previewBytesMax + 1).base64EncodedString())\""),
        ("name", "\"\(String(repeating: "a", count: 256))\""),
    ])
    func `a reference with an impossible field is not shown as a file`(field: String, value: String) throws {
        var fields = [
            "type": #""file""#, "id": "\"\(MessageBodyTests.id)\"", "key": "\"\(MessageBodyTests.key)\"",
            "size": #""5""#,
        ]
        func payload() -> MessageBody.Payload? {
            let json = fields.map { "\"\($0)\":\($1)" }.joined(separator: ",")
            return MessageBody(Array("x\0\u{1}{\(json)}".utf8)).payload
        }
        guard case .file = payload() else {
            Issue.record("the complete reference must be a file")
            return
        }
        fields[field] = value
        #expect(payload() == .unknown)
    }
}
