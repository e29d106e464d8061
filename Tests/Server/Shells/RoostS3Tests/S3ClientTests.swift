import NIOCore
import RoostS3
import Synchronization
import Testing

/// The client with a server that answers as the test says.
@Suite struct S3ClientTests {
    private final class Script: Sendable {
        private let state: Mutex<(answers: [Result<S3Answer, S3Failure>], requests: [S3Request], pauses: Int)>

        /// How long each request takes.
        private let secondsEach: UInt64

        init(_ answers: [Result<S3Answer, S3Failure>], secondsEach: UInt64 = 1) {
            state = Mutex((answers.reversed(), [], 0))
            self.secondsEach = secondsEach
        }

        var requests: [S3Request] { state.withLock { $0.requests } }
        var pauses: Int { state.withLock { $0.pauses } }

        func client(style: S3Bucket.Style = .path, endpoint: String = "http://127.0.0.1:9000") throws -> S3Client {
            let bucket = try #require(S3Bucket(name: "media", endpoint: endpoint, region: "eu-central-1", style: style))
            let surroundings = S3Client.Surroundings(
                credentials: { S3Credentials(keyID: "KEY", secret: "secret", sessionToken: "token") },
                seconds: { [self] in 1_369_353_600 + secondsEach * UInt64(requests.count) },
                pause: { [self] _ in state.withLock { $0.pauses += 1 } })
            return S3Client(bucket, surroundings) { [self] request throws(S3Failure) in
                try state.withLock { state throws(S3Failure) in
                    state.requests.append(request)
                    guard let answer = state.answers.popLast() else { throw .unexpected("one request too many") }
                    return try answer.get()
                }
            }
        }
    }

    private static func failure(_ status: Int, _ code: String) -> Result<S3Answer, S3Failure> {
        .success(S3Answer(status: status, body: ByteBuffer(string: "<Error><Code>\(code)</Code></Error>")))
    }

    @Test func `a listing follows its pages, and one that is cut off is refused`() async throws {
        func page(_ key: String, _ end: String) -> Result<S3Answer, S3Failure> {
            let object = "<Key>\(key)</Key><LastModified>2013-05-24T00:00:00.000Z</LastModified><Size>7</Size>"
            let text = "<ListBucketResult><Contents>\(object)</Contents>\(end)"
            return .success(S3Answer(status: 200, body: ByteBuffer(string: text)))
        }
        let more = "<IsTruncated>true</IsTruncated><NextContinuationToken>x+/=</NextContinuationToken>"
        let script = Script([
            page("a/1", more + "</ListBucketResult>"), page("a/2", "</ListBucketResult>"), page("a/1", ""),
        ])
        let objects: [S3Object] = try await script.client().list(prefix: "a/")
        #expect(objects.map { "\($0.key) \($0.length)" } == ["a/1 7", "a/2 7"])
        #expect(
            script.requests[1].url.hasSuffix("?continuation-token=x%2B%2F%3D&delimiter=%2F&list-type=2&prefix=a%2F"))
        await #expect(throws: S3Failure.unexpected("no list")) { try await script.client().list(prefix: "a/") }
    }

    @Test func `requests go to the bucket, in the path or in the host`() async throws {
        for (style, endpoint, url, host) in [
            (S3Bucket.Style.path, "http://127.0.0.1:9000", "http://127.0.0.1:9000/media/a/b", "127.0.0.1:9000"),
            (.path, "https://s3.example:443/", "https://s3.example/media/a/b", "s3.example"),
            (.host, "", "https://media.s3.eu-central-1.amazonaws.com/a/b", "media.s3.eu-central-1.amazonaws.com"),
        ] {
            let script = Script([.success(S3Answer(status: 200, length: 7))])
            #expect(try await script.client(style: style, endpoint: endpoint).length(of: "a/b") == 7)
            let request = try #require(script.requests.first)
            #expect(request.method == "HEAD" && request.url == url && request.fields["host"] == host)
            #expect(request.fields["x-amz-security-token"] == "token")
        }
    }

    @Test(arguments: [
        "", "ftp://a", "a:9000", "http://", "http://user:word@a", "http://a/path", "http://a?b", "http://a b",
        "http://a%20",
    ])
    func `other endpoints are refused`(endpoint: String) {
        // An empty one means AWS.
        #expect((S3Bucket(name: "media", endpoint: endpoint, region: "r", style: .path) == nil) == !endpoint.isEmpty)
    }

    @Test func `a request is repeated with a new signature while the server is overloaded or silent`() async throws {
        let body = ByteBuffer(string: "bcd")
        let script = Script([
            Self.failure(503, "SlowDown"), .failure(.unreachable("reset")), .success(S3Answer(status: 206, body: body)),
        ])
        #expect(try await script.client().read("a", 1..<4) == body)
        #expect(script.pauses == 2)
        #expect(Set(script.requests.map(\.fields["authorization"])).count == 3)
        #expect(script.requests.allSatisfy { $0.fields["range"] == "bytes=1-3" })
    }

    @Test func `a server that stays silent is given up after three attempts`() async throws {
        let script = Script((1...4).map { _ in .failure(.unreachable("refused")) })
        await #expect(throws: S3Failure.unreachable("refused")) { try await script.client().delete("a") }
        #expect(script.requests.count == 3 && script.pauses == 2)
    }

    @Test func `a reader does not wait for a second silence`() async throws {
        let script = Script((1...3).map { _ in .failure(.unreachable("timeout")) }, secondsEach: 10)
        await #expect(throws: S3Failure.unreachable("timeout")) { try await script.client().read("a", 0..<1) }
        #expect(script.requests.count == 1)
    }

    @Test func `refused keys and wrong clocks are told apart, and not tried again`() async throws {
        for (code, words) in [("SignatureDoesNotMatch", "keys"), ("RequestTimeTooSkewed", "clock")] {
            let script = Script([Self.failure(403, code)])
            await #expect(throws: S3Failure.refused(status: 403, code: code)) { try await script.client().check() }
            #expect(S3Failure.refused(status: 403, code: code).description.contains(words))
        }
    }

    @Test func `a refused HEAD gets its reason from a check`() async throws {
        let list = S3Answer(status: 200, body: ByteBuffer(string: "<ListBucketResult/>"))
        let bare = Result<S3Answer, S3Failure>.success(S3Answer(status: 403))
        let client = try Script([bare, Self.failure(403, "RequestTimeTooSkewed"), bare, .success(list)]).client()
        for code in ["RequestTimeTooSkewed", ""] {
            await #expect(throws: S3Failure.refused(status: 403, code: code)) { try await client.length(of: "a") }
        }
    }

    @Test func `a missing object is no failure, a missing bucket is one`() async throws {
        let script = Script([
            Self.failure(404, "NoSuchKey"), .success(S3Answer(status: 404)), Self.failure(404, "NoSuchKey"),
            Self.failure(404, "NoSuchBucket"),
        ])
        let client = try script.client()
        #expect(try await client.read("a", 0..<1) == nil)
        #expect(try await client.length(of: "a") == nil)
        try await client.delete("a")
        await #expect(throws: S3Failure.refused(status: 404, code: "NoSuchBucket")) {
            try await client.read("a", 0..<1)
        }
    }

    @Test func `a part that is too long or too short is refused`() async throws {
        for text in ["ab", "abcd"] {
            let script = Script([.success(S3Answer(status: 200, body: ByteBuffer(string: text)))])
            await #expect(throws: S3Failure.self) { try await script.client().read("a", 0..<3) }
        }
    }
}
