import Foundation
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRegisters
import RoostTransport
import Testing

/// Tests the pictures of profiles and groups, which are files that are kept as long as they are shown.
@Suite struct AvatarTests {

    /// Gives every owner a file of this length that ada has uploaded, and returns its id.
    private func store(_ count: Int, at server: TestServer) -> FileID {
        let bytes = [UInt8](repeating: UInt8(truncatingIfNeeded: count), count: count)
        var hasher = FileHasher()
        hasher.update(bytes)
        let file = hasher.id()
        let end = WallTime(clamping: UInt64(Date().timeIntervalSince1970 * 1000)) + .days(1)
        let holds = UserName("ada").map { [StoredFile.Hold(account: $0, since: 1, until: end)] } ?? []
        server.media.with { owners in
            for index in owners.indices {
                owners[index].files[file] = bytes
                owners[index].records[file] = StoredFile(length: count, digests: [], holds: holds)
            }
        }
        return file
    }

    /// The profiles and groups that an owner keeps the file for.
    private func keepers(of file: FileID, at server: TestServer) -> [String] {
        let record = server.media.with { $0[0].records[file] }
        return record?.avatarOwners(endingBefore: .highest).map(\.text) ?? []
    }

    @Test func `a profile shows a file, and the file is kept for it`() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            let file = store(5, at: server)
            let set = try await server.ask("PATCH", "/v1/me", #"{"avatar":"\#(file)"}"#, token: ada)
            #expect(set.status == 200 && set["avatar"] == "\(file)")
            #expect(try await server.ask("GET", "/v1/users/ada", token: bob)["avatar"] == "\(file)")
            #expect(keepers(of: file, at: server) == ["ada"])
        }
    }

    @Test func `only an admin changes the picture of a group, and all members learn of it`() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            let file = store(5, at: server)
            let group = try await server.ask("POST", "/v1/groups", #"{"name":"hens","members":["bob"]}"#, token: ada)
            #expect(group.body.contains(#""avatar":"""#))
            let path = "/v1/groups/\(group["group"])"
            let refused = try await server.ask("PATCH", path, #"{"avatar":"\#(file)"}"#, token: bob)
            #expect(refused.status == 403 && keepers(of: file, at: server) == [])
            let set = try await server.ask("PATCH", path, #"{"avatar":"\#(file)","name":"cocks"}"#, token: ada)
            #expect(set["avatar"] == "\(file)" && set["name"] == "cocks" && set["version"] == "3")
            #expect(keepers(of: file, at: server) == [group["group"]])
            let list = try await server.ask("GET", "/v1/groups", token: bob)
            #expect(list["avatar"] == "\(file)")
            let removed = try await server.ask("PATCH", path, #"{"avatar":""}"#, token: ada)
            #expect(removed["avatar"] == "" && removed["name"] == "cocks")
            #expect(try await server.ask("PATCH", path, "{}", token: ada)["code"] == "BAD_REQUEST")
        }
    }

    @Test func `a picture that the nodes cannot keep is refused, and nothing changes`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let (small, large) = (store(5, at: server), store(StoredFile.avatarBytesMax + 1, at: server))
            var hasher = FileHasher()
            hasher.update([1])
            let unknown = hasher.id()
            func set(_ file: FileID) async throws -> HTTPReply {
                try await server.ask("PATCH", "/v1/me", #"{"avatar":"\#(file)"}"#, token: ada)
            }
            let (gone, tooLarge) = (try await set(unknown), try await set(large))
            #expect(gone.status == 404 && gone["code"] == "MEDIA_GONE")
            #expect(tooLarge.status == 413 && tooLarge["code"] == "MEDIA_TOO_LARGE")
            server.media.with { owners in for index in 1...2 { owners[index].isAway = true } }
            #expect(try await set(small).status == 503, "one owner is no majority")
            #expect(try await server.ask("GET", "/v1/me", token: ada).body.contains(#""avatar":"""#))
        }
    }

    @Test func `a picture must be the account's own upload, or be shown already`() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            let file = store(5, at: server)
            let body = #"{"avatar":"\#(file)"}"#
            let group = try await server.ask("POST", "/v1/groups", #"{"name":"hens"}"#, token: bob)["group"]
            for path in ["/v1/me", "/v1/groups/\(group)"] {
                #expect(try await server.ask("PATCH", path, body, token: bob)["code"] == "MEDIA_GONE")
            }
            #expect(keepers(of: file, at: server) == [])
            // The owner that is asked first has missed the upload.
            server.media.with { $0[0].records[file] = nil }
            #expect(try await server.ask("PATCH", "/v1/me", body, token: ada).status == 200)
            #expect(try await server.ask("DELETE", "/v1/media/\(file)", token: ada).status == 204)
            #expect(try await server.ask("PATCH", "/v1/me", body, token: ada).status == 200)
        }
    }

    @Test func `a picture ends with the account`() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            let file = store(5, at: server)
            _ = try await server.ask("PATCH", "/v1/me", #"{"avatar":"\#(file)"}"#, token: ada)
            #expect(try await server.ask("GET", "/v1/media/\(file)", token: bob).status == 200)
            #expect(
                try await server.ask("DELETE", "/v1/me", #"{"password":"correct horse"}"#, token: ada).status == 204)
            #expect(try await server.ask("GET", "/v1/media/\(file)", token: bob)["code"] == "MEDIA_GONE")
        }
    }

    @Test func `the files of a deleted account go, unless a group shows them`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let file = store(5, at: server)
            var record = try #require(server.media.with { $0[0].records[file] })
            let now = record.keptUntil - .days(1)
            record.keep(asAvatarOf: Address(try #require(UserName("ada"))), until: now + .days(9), at: now)
            func afterRound(_ record: StoredFile) async -> StoredFile {
                var deleted = DeletedHolders()
                return await deleted.removed(from: record, asking: server.registers, at: now)
            }
            #expect(await afterRound(record) == record)
            _ = try await server.ask("DELETE", "/v1/me", #"{"password":"correct horse"}"#, token: ada)
            server.registers.fail(with: .unavailable)
            #expect(await afterRound(record) == record)
            server.registers.fail(with: nil)
            var ended = await afterRound(record)
            ended.merge(record)
            #expect(!ended.isKept(at: now), "an owner that has missed the end does not bring the file back")
            record.keep(asAvatarOf: Address(group: 7), until: now + .days(2), at: now)
            #expect(await afterRound(record).keptUntil == now + .days(2))
        }
    }

    @Test func `a release during a round takes only the former holder's files`() async throws {
        try await TestServer.run { server in
            let (token, ada) = (try await server.register("ada"), try #require(UserName("ada")))
            _ = try await server.ask("DELETE", "/v1/me", #"{"password":"correct horse"}"#, token: token)
            var round = DeletedHolders()
            #expect(await round.contains(ada, asking: server.registers))
            _ = try await NameRelease(name: ada, access: AccountAccess(registers: server.registers)).run(among: [])
            let now = WallClock.now + .days(1)
            var former = StoredFile(length: 1, digests: [], holds: [])
            former.keep(by: ada, until: .highest, at: 1)
            former.keep(asAvatarOf: Address(ada), until: .highest, at: 1)
            former.keep(inBackupOf: ada, at: now - .days(2))
            var next = former
            next.keep(by: ada, until: .highest, at: now - .seconds(1))
            #expect(await round.removed(from: next, asking: server.registers, at: now).holders(at: now) == [ada])
            #expect(await round.removed(from: former, asking: server.registers, at: now - .days(2)) == former)
            var ended = await round.removed(from: former, asking: server.registers, at: now)
            ended.merge(former)
            #expect(!ended.isKept(at: now))
            ended.merge(next)
            #expect(ended.isKept(at: now), "another owner has the next holder's upload")
        }
    }

    @Test func `a clock behind the release dates no upload or picture before it`() async throws {
        try await TestServer.run { server in
            let (token, ada) = (try await server.register("ada"), try #require(UserName("ada")))
            let (file, time): (FileID, WallTime) = (store(5, at: server), WallClock.now + .seconds(600))
            try await server.registers.raiseReleaseTime(at: Address(ada).part(.released), to: time)
            _ = try await server.registers.update(Address(ada).part(.created)) { _ in
                Array("\(time.milliseconds)".utf8)
            }
            let id: String = Data("\(file)".utf8).base64EncodedString()
            let headers = ["Tus-Resumable": "1.0.0", "Upload-Length": "5", "Upload-Metadata": "id \(id)"]
            _ = try await server.ask("POST", "/v1/media", token: token, headers: headers)
            let begunAt: WallTime? = server.media.with { $0[0].uploads.values.first?.state.terms.begunAt }
            #expect(begunAt == time)
            _ = try await server.ask("PATCH", "/v1/me", #"{"avatar":"\#(file)"}"#, token: token)
            var round = DeletedHolders()
            let record = try #require(server.media.with { $0[0].records[file] })
            let left: StoredFile = await round.removed(from: record, asking: server.registers, at: time)
            #expect(left.avatarOwners(endingBefore: .highest) == [Address(ada)])
        }
    }

    @Test func `a sign-up during a round keeps its files, although its clock is behind`() async throws {
        try await TestServer.run { server in
            let ada = try #require(UserName("ada"))
            try await server.registers.raiseReleaseTime(at: Address(ada).part(.released), to: 9)
            var (round, record) = (DeletedHolders(), StoredFile(length: 1, digests: [], holds: []))
            #expect(await round.contains(ada, asking: server.registers))
            _ = try await server.register("ada")
            _ = try await server.registers.update(Address(ada).part(.created)) { _ in Array("5".utf8) }
            record.keep(by: ada, until: .highest, at: 5)
            #expect(await round.removed(from: record, asking: server.registers, at: 10) == record)
        }
    }

    @Test func `a retired backup keeps its files through a deletion and a release`() async throws {
        try await TestServer.run { server in
            let (token, ada) = (try await server.register("ada"), try #require(UserName("ada")))
            let (file, now): (FileID, WallTime) = (FileID(ofParts: []), WallClock.now)
            let entry: ChainEntry = try #require(ChainEntry([UInt8](repeating: 1, count: ChainEntry.byteCount)))
            var (list, retired) = (try ChatBackups(stored: []), try RetiredBackups(stored: []))
            list.select(entry.device, code: entry.device, listed: [])
            _ = list.add(file, length: 1, isAttachment: false, bytesMax: 5)
            list.setHead(file, code: entry.device)
            retired.add(list.backups[0], chain: 1, entries: [entry], at: now)
            _ = try await server.ask("DELETE", "/v1/me", #"{"password":"correct horse"}"#, token: token)
            _ = try await server.registers.update(Address(ada).part(.retired)) { _ in retired.encode() }
            func end(ofFileWith digests: [UInt8]) async -> WallTime {
                var (round, record) = (DeletedHolders(), StoredFile(length: 1, digests: digests, holds: []))
                record.keep(by: ada, until: .highest, at: 1)
                record.keep(inBackupOf: ada, at: now - .days(15))
                record = await round.removed(from: record, asking: server.registers, at: now + .days(1))
                return await server.registers.checkingBackups(record, of: file, at: now).keptUntil
            }
            let expected: [WallTime] = [now + .days(14), 0]
            #expect(await [end(ofFileWith: []), end(ofFileWith: [1])] == expected)
            _ = try await NameRelease(name: ada, access: AccountAccess(registers: server.registers)).run(among: [])
            #expect(await [end(ofFileWith: []), end(ofFileWith: [1])] == expected)
        }
    }

    @Test func `a picture is kept as long as it is shown`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let file = store(5, at: server)
            _ = try await server.ask("PATCH", "/v1/me", #"{"avatar":"\#(file)"}"#, token: ada)
            let record = try #require(server.media.with { $0[0].records[file] })
            let now = record.keptUntil - .days(2)
            func prolonged(_ record: StoredFile, at time: WallTime) async -> StoredFile? {
                await server.registers.prolonged(
                    record, of: file, lifetime: .days(30), at: time)
            }
            let month = try #require(await prolonged(record, at: now))
            #expect(month.keptUntil == now + .days(30))
            // Half of the time is left, so nobody needs to be asked.
            server.registers.fail(with: .unavailable)
            #expect(await prolonged(month, at: now + .days(15)) == month)
            #expect(await prolonged(month, at: now + .days(16)) == month, "the next round tries again")
            #expect(await prolonged(month, at: now + .days(31)) == nil, "nobody may take it for expired")
            server.registers.fail(with: nil)
            let longer = try #require(await prolonged(month, at: now + .days(16)))
            #expect(longer.keptUntil == now + .days(46))
            _ = try await server.ask("PATCH", "/v1/me", #"{"avatar":""}"#, token: ada)
            #expect(await prolonged(longer, at: now + .days(40)) == longer)
        }
    }
}
