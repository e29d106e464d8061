import Foundation
import RoostAPI
import RoostCore
import Testing

struct EntryProofTests {
    @Test func `the sample opens whole, and gives the proof that devices have stored`() throws {
        let tests = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = try Data(contentsOf: tests.appending(path: "released/records/entry-proofs"))
        let (proofs, encoder) = (try JSONDecoder().decode(EntryProofs.self, from: sample), JSONEncoder())
        encoder.outputFormatting = .sortedKeys
        #expect(try encoder.encode(proofs) == sample)
        let entry = try #require(ChainEntry(Array(repeating: 1, count: ChainEntry.byteCount)))
        let proof = proofs.proof(of: entry, identity: Array(repeating: 2, count: 32))
        #expect(Data(proof).base64EncodedString() == "0gb6vr96it6vJXZl9TNlxESQ")
    }
}
