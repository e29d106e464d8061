import Foundation
import RoostCore
import RoostEncryption
import Testing

struct RecoveryVectorTests {
    private struct Vector: Decodable {
        let user: String
        let code: String
        let typed: [String]
        let mistyped: [String]
        let chain: [Vectors.Hex]
        let writer: UInt64
        let head: Vectors.Hex
        let json: String
    }

    private let vector: Vector

    init() throws {
        var url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<4 { url.deleteLastPathComponent() }
        vector = try JSONDecoder().decode(
            Vector.self, from: Data(contentsOf: url.appending(path: "Vectors/recovery.json")))
    }

    @Test func aCodeIsReadAsPeopleTypeIt() throws {
        for typed in vector.typed {
            let code: String = try RecoveryCode(typed: typed).shown.filter { $0 != " " }
            #expect(code == vector.code)
        }
        for typed in vector.mistyped { #expect(throws: Refused.self) { try RecoveryCode(typed: typed) } }
    }

    @Test func aCodeFitsItsIdentityAndOpensItsBackup() throws {
        var chain = DeviceChain(user: try #require(UserName(vector.user)))
        try chain.append(contentsOf: vector.chain.map(\.bytes))
        let (code, writer) = (try RecoveryCode(typed: vector.code), DeviceID(vector.writer))
        let keys = try code.keys(of: chain.user, identity: chain.heads[1])
        let others = try code.keys(of: chain.user, identity: chain.head)
        #expect(keys.isListed(in: chain) && !others.isListed(in: chain))
        #expect(chain.readers.map(\.id) == [writer])
        #expect(try BackupHead.open(vector.head.bytes, of: writer, in: chain, with: keys) == Array(vector.json.utf8))
        #expect(throws: Refused.self) { try BackupHead.open(vector.head.bytes, of: writer, in: chain, with: others) }
        let first: [UInt8] = chain.entries[0]
        let head: [UInt8] = vector.head.bytes
        #expect(try BackupHead.open(head, of: chain.user, entries: [first], with: code) == Array(vector.json.utf8))
        let unsigned: [UInt8] = Array(first.dropLast(64)) + [UInt8](repeating: 0, count: 64)
        for entries in [[first, unsigned], [unsigned], [Array(first.prefix(9))], []] {
            #expect(throws: Refused.self) { try BackupHead.open(head, of: chain.user, entries: entries, with: code) }
        }
    }
}
