import Foundation
import RoostClient
import RoostCore
import RoostEncryption
import RoostFuzzing
import RoostTestSize
import Testing

/// A stolen device can sign and encrypt any backup, so these tests change what is inside.
struct ChatBackupFuzzTests {
    /// The shared records, each on its line of the file.
    private func records() throws -> [String] {
        var url: URL = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<3 { url.deleteLastPathComponent() }
        let file = try String(contentsOf: url.appending(path: "Vectors/backup.json"), encoding: .utf8)
        return file.split(separator: "\n").dropFirst(2).prefix { $0.hasPrefix("  {") }
            .map { String($0.dropLast($0.hasSuffix(",") ? 1 : 0)) }
    }

    /// Every second variant has its change in the JSON that the record holds in base64.
    private func variant(_ number: Int, of record: String) -> Data {
        var pieces = record.components(separatedBy: "\"")
        guard number % 2 == 0, let index = pieces.firstIndex(where: { $0.hasPrefix("eyJ") }),
            let inner = Data(base64Encoded: pieces[index])
        else { return Data(Mutator.variant(number, of: [Array("[\(record)]".utf8)])) }
        pieces[index] = Data(Mutator.variant(number, of: [Array(inner)])).base64EncodedString()
        return Data("[\(pieces.joined(separator: "\""))]".utf8)
    }

    @Test func `a part that decodes can be restored, shown and saved again`() throws {
        let seeds = try records()
        var saved = 0
        for round in TestSize.sample(0..<350) {
            let parts: [[BackupFormat.Record]] = seeds.indices.map { index in
                let json = variant(round * 1001 + index, of: seeds[index])
                do { return try JSONDecoder().decode([BackupFormat.Record].self, from: json) } catch { return [] }
            }
            let directory = FileManager.default.temporaryDirectory.appending(path: "roost-fuzz-\(UUID().uuidString)")
            saved += try Store(directory: directory).transaction(user: "alice", now: 1_700_000_000_000) { history in
                let backup = BackupRecords(history)
                try BackupFormat.merge(parts).forEach(backup.restore)
                _ = try history.messages(in: nil).map(\.text)
                return try backup.page(after: 0).count + backup.gone().count
            }
            try FileManager.default.removeItem(at: directory)
        }
        #expect(saved > 0)
    }

    @Test func `a changed head is refused behind its signature too`() throws {
        var random = GeneratedRandomness(SeededRandom(seed: 1))
        let (user, secret) = (try #require(UserName("alice")), SecretBytes([UInt8](repeating: 1, count: 32)))
        let own = try OwnDevice(user: user, device: 1, signing: secret, agreement: secret)
        var chain = DeviceChain(user: user)
        let first = try chain.entry(adding: own.device, own.keys, by: own)
        try chain.append(contentsOf: [first])
        let keys = try RecoveryCode(random: &random).keys(of: user, identity: chain.head)
        let head = try BackupHead.seal(
            [7], by: own, for: keys.own.party, prekey: keys.prekey.published, random: &random)
        func opened(_ body: [UInt8]) throws -> [UInt8] {
            let signature = try Primitives.sign(body, label: "Roost 1 backup", key: secret)
            return try BackupHead.open(body + signature, of: own.device, in: chain, with: keys)
        }
        let seed = Array(head.dropLast(64))
        #expect(try opened(seed) == [7])
        for number in TestSize.sample(0..<1400) {
            let body = Mutator.variant(number, of: [seed])
            if body != seed { #expect(throws: Refused.self, "variant \(number)") { try opened(body) } }
        }
    }
}
