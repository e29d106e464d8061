import Foundation
import RoostFrameCodec
import RoostFrames
import Testing

/// Compares the page of the client protocol with the code, because some developers have only the page.
@Suite struct ClientProtocolPageTests {
    private func page() throws -> String {
        var url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<4 { url.deleteLastPathComponent() }
        return try String(
            contentsOf: url.appending(path: "Sources/Docs/Apps/Protocol.md"), encoding: .utf8
        )
    }

    private func examples(_ arrow: String) throws -> [String] {
        try page().split(separator: "\n").filter { $0.hasPrefix(arrow) }.map { String($0.dropFirst(arrow.count)) }
    }

    private func kind(_ json: String) -> String {
        String(json.prefix { $0 != ":" })
    }

    @Test func `every client frame on the page is valid, and every kind has an example`() throws {
        let examples = try examples("→ ")
        for example in examples {
            let frame = try ClientFrameCodec.decodeClientFrame(Array(example.utf8), .json)
            #expect(String(decoding: ClientFrameCodec.encode(frame, .json), as: UTF8.self) == example)
        }
        #expect(Set(examples.map(kind)).count == 9)
    }

    @Test func `every server frame on the page is valid, and every kind has an example`() throws {
        let examples = try examples("← ")
        for example in examples {
            let frame = try ClientFrameCodec.decodeServerFrame(Array(example.utf8), .json)
            #expect(String(decoding: ClientFrameCodec.encode(frame, .json), as: UTF8.self) == example)
        }
        #expect(Set(examples.map(kind)).count == 15)
    }

    @Test(arguments: ErrorCode.allCases)
    func `every error code is listed`(code: ErrorCode) throws {
        let json = String(
            decoding: ClientFrameCodec.encode(ServerFrame.error(ErrorFrame(code, "text")), .json), as: UTF8.self)
        let match = try #require(try /"code":"([A-Z_]+)"/.firstMatch(in: json))
        #expect(try page().contains("\n| `\(match.output.1)` | \(code.rawValue) | "), "\(match.output.1)")
    }

    @Test(arguments: CloseCode.allCases)
    func `every close code is listed`(code: CloseCode) throws {
        #expect(try page().contains("\n| \(code.rawValue) | "))
    }
}
