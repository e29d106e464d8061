import Foundation
import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostTransport
import Synchronization
import Testing

/// Uploads and files over HTTP, with owners that are away or behind.
@Suite struct MediaResourcesTests {
    private static let text = String(repeating: "0123456789", count: 40)
    private static let tus = ["Tus-Resumable": "1.0.0"]

    private static let file = {
        var hasher = FileHasher()
        hasher.update(Array(text.utf8))
        return hasher.id()
    }()

    private func part(at offset: Int) -> [String: String] {
        Self.tus.merging(["Upload-Offset": "\(offset)", "Content-Type": "application/offset+octet-stream"]) { $1 }
    }

    /// The headers of a request that begins an upload.
    private static let creation = {
        let id = Data("\(file)".utf8).base64EncodedString()
        return tus.merging(["Upload-Length": "\(text.count)", "Upload-Metadata": "id \(id)"]) { $1 }
    }()

    private func begin(_ server: TestServer, token: String) async throws -> String {
        let answer = try await server.ask("POST", "/v1/media", token: token, headers: Self.creation)
        #expect(answer.status == 201)
        return try #require(answer.header("Location"))
    }

    private func offset(_ server: TestServer, _ upload: String, token: String) async throws -> Int? {
        try await server.ask("HEAD", upload, token: token, headers: Self.tus).header("Upload-Offset").flatMap {
            Int($0)
        }
    }

    @Test func `an offset that one owner alone still has is brought to the others before it is told`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            server.media.with { $0[2].isAway = true }
            let first = try await server.ask(
                "PATCH", upload, String(Self.text.prefix(150)), token: ada, headers: part(at: 0))
            #expect(first.status == 204 && first.header("Upload-Offset") == "150")
            // One of the two owners that confirmed the offset goes away, and the third one returns.
            server.media.with { owners in
                owners[1].isAway = true
                owners[2].isAway = false
            }
            #expect(try await offset(server, upload, token: ada) == 150)
            #expect(server.media.with { $0[2].uploads.values.first?.bytes.count } == 150)
            server.media.with { $0[0].isAway = true }
            #expect(try await offset(server, upload, token: ada) == nil, "one owner is no majority")
            server.media.with { $0[1].isAway = false }
            let rest = String(Self.text.dropFirst(150))
            let last = try await server.ask("PATCH", upload, rest, token: ada, headers: part(at: 150))
            #expect(last.status == 204 && last.header("Upload-Offset") == "\(Self.text.count)")
            #expect(server.media.with { $0.count { $0.files[Self.file] == Array(Self.text.utf8) } } == 2)
        }
    }

    @Test func `an owner that does not know an upload learns of it`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            _ = try await server.ask("PATCH", upload, String(Self.text.prefix(7)), token: ada, headers: part(at: 0))
            // The ring has changed: one owner is new, another one is away.
            server.media.with { owners in
                owners[0].uploads = [:]
                owners[1].isAway = true
            }
            #expect(try await offset(server, upload, token: ada) == 7)
            #expect(server.media.with { $0[0].uploads.values.first?.bytes.count } == 7)
            server.media.with { owners in for index in owners.indices { owners[index].uploads = [:] } }
            let gone = try await server.ask("PATCH", upload, "x", token: ada, headers: part(at: 7))
            #expect(gone.status == 404 && gone["code"] == "UPLOAD_GONE")
        }
    }

    @Test func `a file is not called gone because one owner lacks it and the others are busy`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            for method in ["GET", "DELETE"] {
                server.media.with { owners in
                    for index in 1...2 {
                        owners[index].files[Self.file] = Array(Self.text.utf8)
                        (owners[index].isBusy, owners[index].requests) = (true, 0)
                    }
                }
                let answer = try await server.ask(method, "/v1/media/\(Self.file)", token: ada)
                #expect(answer.status == 503, "\(method)")
            }
        }
    }

    @Test func `a part at a wrong offset is refused, and the answer has the right one`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            _ = try await server.ask("PATCH", upload, String(Self.text.prefix(150)), token: ada, headers: part(at: 0))
            for offset in [0, 149, 151, 400] {
                let answer = try await server.ask("PATCH", upload, "x", token: ada, headers: part(at: offset))
                #expect(answer.status == 409 && answer["code"] == "WRONG_OFFSET", "\(offset)")
                #expect(answer.header("Upload-Offset") == "150")
            }
        }
    }

    @Test func `a file is created only when its bytes have the hash in its id`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            func create(_ text: String) async throws -> HTTPReply {
                let fields = Self.creation.merging(part(at: 0)) { $1 }
                return try await server.ask("POST", "/v1/media", text, token: ada, headers: fields)
            }
            let wrong = try await create(String(Self.text.reversed()))
            #expect(wrong.status == 422 && wrong["code"] == "WRONG_HASH")
            #expect(server.media.with { $0.allSatisfy(\.files.isEmpty) })
            let right = try await create(Self.text)
            #expect(right.status == 201 && right.header("Upload-Offset") == "\(Self.text.count)")
            #expect(server.media.with { $0.count { $0.files[Self.file] == Array(Self.text.utf8) } } >= 2)
        }
    }

    @Test func `an upload waits for busy disks`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            server.media.with { owners in for index in owners.indices { owners[index].isBusy = true } }
            let fields = Self.creation.merging(part(at: 0)) { $1 }
            #expect(try await server.ask("POST", "/v1/media", Self.text, token: ada, headers: fields).status == 201)
            #expect(server.media.with { $0.allSatisfy { $0.files[Self.file] != nil } })
        }
    }

    @Test func `a refused request to begin an upload leaves none behind`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let fields = Self.creation.merging(part(at: 0)) { $1 }
            let long = try await server.ask("POST", "/v1/media", Self.text + "x", token: ada, headers: fields)
            server.media.with { owners in for index in 1...2 { owners[index].isAway = true } }
            let alone = try await server.ask("POST", "/v1/media", token: ada, headers: Self.creation)
            #expect(long.status == 413 && alone.status == 503)
            #expect(server.media.with { $0.map(\.uploads.count) } == [0, 0, 0])
        }
    }

    @Test func `downloads that nobody reads use up only the share of their account`() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            server.media.with { $0[0].files[Self.file] = [UInt8](repeating: 7, count: 20_000_000) }
            let path = "/v1/media/\(Self.file)"
            func waitForStatus(_ status: Int, _ token: String) async throws {
                let hasStatus = try await eventually {
                    try await server.ask("HEAD", path, token: token).status == status
                }
                #expect(hasStatus, "the status never became \(status)")
            }
            var clients: [RawClient] = []
            // Some more than the share, because the requests that ask for the status take a place for a moment.
            for _ in 0..<70 {
                let client = try await server.connect()
                try await client.setReading(false)
                client.send("GET \(path) HTTP/1.1\r\nAuthorization: Bearer \(ada)\r\n\r\n")
                clients.append(client)
            }
            try await waitForStatus(429, ada)
            let fields = Self.creation.merging(part(at: 0)) { $1 }
            #expect(try await server.ask("POST", "/v1/media", "0", token: ada, headers: fields).status == 429)
            try await waitForStatus(200, bob)
            for client in clients { client.close() }
            try await waitForStatus(200, ada)
        }
    }

    @Test func `a file is read with a token or by a link, and not without`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            server.media.with { $0[0].files[Self.file] = Array(Self.text.utf8) }
            let path = "/v1/media/\(Self.file)"
            #expect(try await server.ask("GET", path).status == 401)
            #expect(try await server.ask("GET", path, token: ada).body == Self.text)
            let link = try await server.ask("POST", "\(path)/link", token: ada)["path"].replacing("\\/", with: "/")
            #expect(try await server.ask("GET", link).body == Self.text)
            let forged = try await server.ask("GET", link.replacing("until=", with: "until=9"))
            #expect(forged.status == 403 && forged["code"] == "BAD_MEDIA_LINK")
        }
    }

    @Test func `ranges of a file`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            server.media.with { $0[2].files[Self.file] = Array(Self.text.utf8) }
            func read(_ range: String) async throws -> HTTPReply {
                try await server.ask("GET", "/v1/media/\(Self.file)", token: ada, headers: ["Range": range])
            }
            for (range, body, field) in [
                ("bytes=0-0", "0", "bytes 0-0/400"), ("bytes=395-", "56789", "bytes 395-399/400"),
                ("bytes=-3", "789", "bytes 397-399/400"), ("bytes=398-999999", "89", "bytes 398-399/400"),
            ] {
                let answer = try await read(range)
                #expect(answer.status == 206 && answer.body == body, "\(range)")
                #expect(answer.header("Content-Range") == field)
            }
            for range in ["bytes=400-", "bytes=-0", "bytes=999999999999999999-"] {
                let answer = try await read(range)
                #expect(answer.status == 416 && answer["code"] == "BAD_RANGE", "\(range)")
            }
            for range in ["bytes=5-2", "bytes=0-1,3-4", "lines=1-2", "bytes=", "bytes=9999999999999999999999-", "x"] {
                let answer = try await read(range)
                #expect(answer.status == 200 && answer.body == Self.text, "\(range)")
            }
        }
    }

    @Test func `a file continues from the object store when the owners have moved it`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let bytes = Array(String(repeating: Self.text, count: 1000).utf8)
            func read(_ range: String) async throws -> HTTPReply {
                try await server.ask("GET", "/v1/media/\(Self.file)", token: ada, headers: ["Range": range])
            }
            // The first 200,000 bytes are read before the owners delete theirs.
            server.media.with { owners in
                for index in owners.indices { owners[index].moved[Self.file] = bytes.count }
                owners[0].files[Self.file] = Array(bytes[..<200_000])
            }
            server.media.objects.withLock { $0 = [Self.file: bytes] }
            let whole = try await read("bytes=0-")
            #expect(whole.status == 206 && Array(whole.body.utf8) == bytes)
            #expect(try await read("bytes=399998-").body == "89")

            server.media.objects.withLock { $0 = nil }
            let outage = try await read("bytes=399998-")
            #expect(outage.status == 503 && outage["code"] == "UNAVAILABLE")
            #expect(try await read("bytes=0-1").body == "01", "other files can be read")
            server.media.objects.withLock { $0 = [:] }
            #expect(try await read("bytes=399998-")["code"] == "MEDIA_GONE")
            server.media.with { owners in for index in 1...2 { owners[index].isAway = true } }
            #expect(try await read("bytes=399998-")["code"] == "UNAVAILABLE", "an owner that is away may have the file")
        }
    }

    @Test func `a file that was opened for a client that has gone is closed`() {
        let closed = Mutex(0)
        func open() {
            _ = FileOnDisk(descriptor: 0) { _ in
                true
            } release: {
                closed.withLock { $0 += 1 }
            }
        }
        open()
        #expect(closed.withLock { $0 } == 1)
    }

    @Test func `a transfer that stalls is ended, and the bytes that have arrived count`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            var configuration = ClientPortConfiguration.patient
            // The request must get a thread within this time.
            configuration.stallDeadline = .seconds(5)
            // A second server has the short deadline, so that it applies to no other request.
            try await TestServer.run(configuration, sibling: server) { strict in
                let fields = part(at: 0).map { "\($0.key): \($0.value)\r\n" }.joined()
                let (client, start) = (try await strict.connect(), ContinuousClock.now)
                client.send(
                    "PATCH \(upload) HTTP/1.1\r\nAuthorization: Bearer \(ada)\r\nContent-Length: 400\r\n"
                        + "\(fields)\r\n012345")
                #expect(await client.waits { $0.isClosed })
                #expect(start.duration(to: .now) >= .seconds(5))
                #expect(client.text.contains("REQUEST_TIMEOUT"), "\(client.text)")
                #expect(await eventually { server.media.with { $0[0].uploads.values.first?.bytes.count } == 6 })
            }
        }
    }

    @Test func `a slow client behind a proxy gets the end of a file`() async throws {
        var configuration = ClientPortConfiguration.patient
        configuration.proxies = TrustedProxies([AddressRange("127.0.0.1")].compactMap { $0 })
        configuration.lingerDeadline = .milliseconds(50)
        try await TestServer.run(configuration) { server in
            let ada = try await server.register("ada")
            // More than the buffers of both sockets hold.
            let length = 20_000_000
            server.media.with { $0[2].files[Self.file] = [UInt8](repeating: 7, count: length) }
            let client = try await server.connect()
            client.send("GET /v1/media/\(Self.file) HTTP/1.1\r\nAuthorization: Bearer \(ada)\r\n\r\n")
            do {
                while !client.isClosed {
                    try await client.setReading(false)
                    try await Task.sleep(for: .milliseconds(100))
                    try await client.setReading(true)
                    try await Task.sleep(for: .milliseconds(1))
                }
            } catch is ChannelError {
                // The server has closed the connection in the meantime.
            }
            #expect(client.byteCount > length)
        }
    }

    @Test func `a client that waits for permission to send a file gets it`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            let fields = part(at: 0).map { "\($0.key): \($0.value)\r\n" }.joined()
            let client = try await server.connect()
            client.send(
                "PATCH \(upload) HTTP/1.1\r\nAuthorization: Bearer \(ada)\r\nContent-Length: 400\r\n"
                    + "Expect: 100-continue\r\nConnection: close\r\n\(fields)\r\n")
            #expect(await client.waits { $0.text.hasPrefix("HTTP/1.1 100 Continue\r\n\r\n") })
            client.send(Self.text)
            #expect(await client.waits { $0.isClosed })
            #expect(client.text.contains("HTTP/1.1 204 "), "\(client.text)")
        }
    }

    @Test func `the rest of a refused file is not read`() async throws {
        try await TestServer.run { server in
            let client = try await server.connect()
            client.send("POST /v1/media HTTP/1.1\r\nTus-Resumable: 1.0.0\r\nContent-Length: 99999999999\r\n\r\nabc")
            #expect(await client.waits { $0.isClosed })
            #expect(client.text.contains("401") && client.text.contains("UNAUTHENTICATED"), "\(client.text)")
        }
    }

    @Test func `an upload continues where it was, though all of its owners have changed meanwhile`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            _ = try await server.ask("PATCH", upload, String(Self.text.prefix(150)), token: ada, headers: part(at: 0))
            server.media.with { owners in
                let former = MemoryMedia.Owner(id: .init(high: 0, low: 9), uploads: owners[0].uploads, isFormer: true)
                for index in owners.indices { owners[index].uploads = [:] }
                owners.append(former)
            }
            #expect(try await offset(server, upload, token: ada) == 150)
            #expect(server.media.with { $0.map { $0.uploads.values.first?.bytes.count } } == [150, 150, 150, 150])
            let rest = String(Self.text.dropFirst(150))
            let last = try await server.ask("PATCH", upload, rest, token: ada, headers: part(at: 150))
            #expect(last.status == 204 && last.header("Upload-Offset") == "\(Self.text.count)")
        }
    }

    @Test func `new owners get a finished upload from the object store if the former ones have moved it`() async throws
    {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            _ = try await server.ask("PATCH", upload, Self.text, token: ada, headers: part(at: 0))
            server.media.with { owners in
                let former = MemoryMedia.Owner(
                    id: .init(high: 0, low: 9), uploads: owners[0].uploads.mapValues { ($0.state, []) },
                    moved: [Self.file: Self.text.count], isFormer: true)
                for index in owners.indices {
                    owners[index].uploads = [:]
                    owners[index].files = [:]
                }
                owners.append(former)
            }
            server.media.objects.withLock { $0 = nil }
            #expect(try await offset(server, upload, token: ada) == nil)
            server.media.objects.withLock { $0 = [Self.file: Array(Self.text.utf8)] }
            #expect(try await offset(server, upload, token: ada) == Self.text.count)
            #expect(server.media.with { $0.count { $0.files[Self.file] == Array(Self.text.utf8) } } == 3)
        }
    }

    @Test func `an upload that its client has ended does not come back from an owner that was away`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let upload = try await begin(server, token: ada)
            _ = try await server.ask("PATCH", upload, String(Self.text.prefix(7)), token: ada, headers: part(at: 0))
            server.media.with { $0[2].isAway = true }
            #expect(try await server.ask("DELETE", upload, token: ada, headers: Self.tus).status == 204)
            server.media.with { $0[2].isAway = false }
            #expect(try await offset(server, upload, token: ada) == nil)
            #expect(server.media.with { $0.map(\.uploads.count) } == [0, 0, 1])
        }
    }

    @Test func `a file on this node's disk is sent from there, and a shorter one is cut off`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let text = String(repeating: "0123456789", count: 250_000)
            server.media.with { $0[0].files[Self.file] = [UInt8](repeating: 0, count: 2_500_000) }
            server.media.putOnDisk(Array(text.utf8))
            let path = "/v1/media/\(Self.file)"
            let whole = try await server.ask("GET", path, token: ada).body == text
            #expect(whole)
            let range = ["Range": "bytes=1100000-2300004"]
            let part = try await server.ask("GET", path, token: ada, headers: range)
            let isPart = part.body == text.prefix(1_200_005)
            #expect(part.status == 206 && isPart)
            server.media.putOnDisk(Array(text.utf8.prefix(2_000_000)))
            #expect(try await server.ask("GET", path, token: ada).body.utf8.count < 2_000_001)
        }
    }
}
