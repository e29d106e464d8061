import RoostCore
import RoostFiles
import RoostMedia
import Testing

@Suite struct StoredFileTests {
    private func hold(_ name: String, since: WallTime, until: WallTime, isDeleted: Bool = false) -> StoredFile.Hold {
        StoredFile.Hold(
            account: user(name), since: since, until: until, isDeleted: isDeleted)
    }

    private func stored(_ holds: StoredFile.Hold...) -> StoredFile {
        StoredFile(length: 3, digests: [UInt8](repeating: 1, count: 32), holds: holds)
    }

    @Test func `a file stays until the last account gives it up`() {
        var file = stored(hold("alice", since: 1, until: 100), hold("bob", since: 2, until: 50))
        #expect(file.keptUntil == 100)
        let (byEve, byAlice) = (
            file.delete(by: user("eve"), at: 3), file.delete(by: user("alice"), at: 3)
        )
        #expect(!byEve && byAlice)
        #expect(file.isKept(at: 49) && !file.isKept(at: 50))
        _ = file.delete(by: user("bob"), at: 4)
        #expect(!file.isKept(at: 5))
        #expect(!file.isOver(at: 99), "the deletions are remembered")
        #expect(file.isOver(at: 100))
    }

    @Test func `owners agree on a file in whatever order they learn of its holds`() {
        let holds = [
            hold("alice", since: 1, until: 100), hold("alice", since: 5, until: 100, isDeleted: true),
            hold("alice", since: 5, until: 90), hold("bob", since: 3, until: 60), hold("bob", since: 9, until: 40),
        ]
        var results: Set<[UInt8]> = []
        for shift in holds.indices {
            var file = stored()
            for hold in holds[shift...] + holds[..<shift] { file.merge(hold) }
            results.insert(file.encode())
            #expect(file.keptUntil == 40, "alice has deleted it, and bob's latest upload counts")
        }
        #expect(results.count == 1)
    }

    @Test func `a deleted file can be uploaded again`() {
        var file = stored(hold("alice", since: 1, until: 100))
        _ = file.delete(by: user("alice"), at: 7)
        file.merge(hold("alice", since: 8, until: 200))
        #expect(file.isKept(at: 150))
    }

    @Test func `the record of a file with many accounts stays small`() throws {
        var file = stored()
        for number in 0..<100 as Range<UInt64> {
            file.merge(hold("u\(number)", since: 1, until: WallTime(clamping: 1000 + number)))
        }
        #expect(file.holds.count == 64 && file.keptUntil == 1099)
        #expect(try StoredFile(decoding: file.encode()) == file)
    }

    @Test func `accounts that upload a file and delete it again cannot end the hold of another one`() {
        var file = stored(hold("mia", since: 1, until: 500))
        for number in 0..<64 as Range<UInt64> { file.merge(hold("a\(number)", since: 2, until: 1000)) }
        for number in 0..<64 as Range<UInt64> { _ = file.delete(by: user("a\(number)"), at: 3) }
        #expect(file.isKept(at: 499) && !file.isKept(at: 500))
        #expect(!file.isOver(at: 999) && file.isOver(at: 1000))
    }

    @Test func `only an account that has kept a file without a break shows for how long it has been kept`() {
        var file = stored(hold("alice", since: 10, until: 100), hold("bob", since: 50, until: 300))
        #expect(file.isKept(since: 10, at: 99))
        #expect(!file.isKept(since: 9, at: 99))
        #expect(!file.isKept(since: 49, at: 100), "alice's time is over")
        _ = file.delete(by: user("bob"), at: 60)
        #expect(!file.isKept(since: 60, at: 100))

        for number in 0..<64 as Range<UInt64> { file.merge(hold("c\(number)", since: 1, until: 100)) }
        file.merge(hold("zoe", since: 150, until: 400))
        #expect(file.isKept(at: 200) && !file.isKept(since: 200, at: 200))
    }

    @Test func `owners that learn of many accounts in different orders agree once they have compared`() throws {
        let holds = (0..<100 as Range<UInt64>).map {
            hold("u\($0)", since: 1, until: WallTime(clamping: 1000 + $0 * 7 % 100))
        }
        var (first, second) = (stored(), stored())
        for hold in holds { first.merge(hold) }
        for hold in holds.reversed() { second.merge(hold) }
        first.merge(try StoredFile(decoding: second.encode()))
        second.merge(first)
        #expect(first == second && first.keptUntil == 1099)
    }

    @Test func `a link opens one file for ten minutes, and nothing in it can be changed`() {
        let secret = [UInt8](repeating: 9, count: 32)
        let link = FileLink(
            file: file([1]), account: user("alice"), device: 7, untilSeconds: 1000, type: "image/png")
        let signature = link.signature(secretHash: secret)
        #expect(link.isValid(signature, secretHash: secret, nowSeconds: 999))
        #expect(!link.isValid(signature, secretHash: secret, nowSeconds: 1000))
        #expect(!link.isValid(signature, secretHash: [UInt8](repeating: 8, count: 32), nowSeconds: 1))
        #expect(!link.isValid("", secretHash: secret, nowSeconds: 1))
        let others = [
            FileLink(file: file([2]), account: user("alice"), device: 7, untilSeconds: 1000, type: "image/png"),
            FileLink(file: file([1]), account: user("bob"), device: 7, untilSeconds: 1000, type: "image/png"),
            FileLink(file: file([1]), account: user("alice"), device: 8, untilSeconds: 1000, type: "image/png"),
            FileLink(file: file([1]), account: user("alice"), device: 7, untilSeconds: 2000, type: "image/png"),
            FileLink(file: file([1]), account: user("alice"), device: 7, untilSeconds: 1000, type: "text/html"),
        ]
        for other in others { #expect(!other.isValid(signature, secretHash: secret, nowSeconds: 1)) }
        #expect(FileLink.types.allSatisfy { !$0.contains("svg") && !$0.contains("text") })
    }

    @Test func `a client cannot sign a link to a page or a script, or one that never ends`() {
        // The key is the hash of the client's own secret.
        let secret = [UInt8](repeating: 9, count: 32)
        func isValid(until: UInt64, type: String) -> Bool {
            let link = FileLink(file: file([1]), account: user("eve"), device: 7, untilSeconds: until, type: type)
            return link.isValid(link.signature(secretHash: secret), secretHash: secret, nowSeconds: 1000)
        }
        #expect(isValid(until: 1600, type: "image/png") && isValid(until: 1600, type: ""))
        #expect(!isValid(until: 1600, type: "text/html") && !isValid(until: 1600, type: "text/javascript"))
        #expect(!isValid(until: 1_000_000, type: "image/png") && !isValid(until: .max, type: ""))
    }
}
