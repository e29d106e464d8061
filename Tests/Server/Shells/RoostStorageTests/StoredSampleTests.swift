import Foundation
import RoostCore
import RoostLog
import RoostStorage
import Testing

@Suite(Blocking()) struct StoredSampleTests {
    /// From a node that was started twice. Its first segment had six records, and its second none.
    private let samples: [String: String] = [
        "identity.copy": "UlNDTAEAAAAiAAAAQVP/VgGAiXIX3xPFUBgoTbbkGpxIvPtobuGPxAqtAgAAAAAAAAA=",
        "log-lengths": "BwAAAAAAAAACAAAA4Ez8XooNHtyyAAAAAAAAAJ4TlsiiAQAAFw7prgIBAAAA3kwd8awkPV3wBgAABgAAAIoHlsiiAQAA"
            + "AgAAAOBM/F6KDR7cQAAAAAAAAACeE5bIogEAACem7LA=",
    ]

    @Test func `the first formats of a copy and of the lengths are read`() throws {
        let scratch = try ScratchDirectory()
        for (name, text) in samples {
            try scratch.write(Array(try #require(Data(base64Encoded: text))), to: scratch.path + "/" + name)
        }
        let log = try OpenLog(scratch.path)
        defer { log.close() }
        #expect(log.directory.boot == 3 && log.service.recoveredPosition == 7)
        #expect(log.service.report.corruptions.map(\.segment) == [1])
    }
}
