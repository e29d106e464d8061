import Foundation
import RoostNemesis
import RoostPrograms

/// A real S3 server on this machine, SeaweedFS, with one bucket. Its second client is curl, which signs requests by
/// itself.
struct S3Server {
    struct Failed: Error {
        let printed: String
    }

    /// The server's program; `nil` if it is missing. `Tests/run` puts it into the PATH.
    static let program = Need.path(of: "weed")

    private static let keys = (id: "roost", secret: "secret/with+signs")
    private static let bucket = "media"

    private let directory: URL
    private let ports = FreePorts.take(8)
    private var process: RoostProcess?

    private var endpoint: String { "http://127.0.0.1:\(ports[0])" }

    /// The settings for nodes that use the bucket.
    var settings: [String] {
        [
            "--media-store", "s3://\(S3Server.bucket)", "--s3-endpoint", endpoint, "--s3-credentials",
            directory.appending(path: "credentials").path,
        ]
    }

    /// Runs `body` with a new server, and removes everything after it.
    static func run(
        isolation: isolated (any Actor)? = #isolation, _ body: (inout S3Server) async throws -> Void
    ) async throws {
        var server = try S3Server()
        do {
            try await server.start()
            _ = try await server.ask("PUT", "")
            try await body(&server)
        } catch {
            try await server.end()
            throw error
        }
        try await server.end()
    }

    private init() throws {
        directory = FileManager.default.temporaryDirectory.appending(path: "roost-s3-\(UUID().uuidString)")
        try FileManager.default.createDirectory(
            at: directory.appending(path: "data"), withIntermediateDirectories: true)
        let (id, secret) = S3Server.keys
        let access = """
            {"identities": [{"name": "roost", "credentials": [{"accessKey": "\(id)", "secretKey": "\(secret)"}], \
            "actions": ["Admin", "Read", "Write", "List"]}]}
            """
        try Data(access.utf8).write(to: directory.appending(path: "access.json"))
        try Data("aws_access_key_id = \(id)\naws_secret_access_key = \(secret)\n".utf8)
            .write(to: directory.appending(path: "credentials"))
    }

    /// Starts the server, also again with the same objects.
    mutating func start() async throws {
        let names = ["s3", "s3.port.grpc", "master", "master.port.grpc", "volume", "volume.port.grpc", "filer"]
        let flags = zip(names + ["filer.port.grpc"], ports).map { name, port in
            "-\(name)\(name.contains(".") ? "" : ".port")=\(port)"
        }
        let process = try await RoostProcess(
            [
                S3Server.program ?? "weed", "server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-dir=\(directory.path)/data", "-s3.config=\(directory.path)/access.json", "-s3.port.iceberg=0",
                "-master.volumeSizeLimitMB=64", "-master.telemetry=false", "-volume.max=20",
            ] + flags, output: directory.appending(path: "log"))
        self.process = process
        try await wait(for: "the S3 server to list objects") {
            guard process.isRunning else { throw Failed(printed: try process.printed()) }
            do {
                _ = try await keys()
                return true
            } catch let error as Failed {
                // Before the first start there is no bucket.
                return error.printed.contains("404")
            }
        }
    }

    /// Ends the server as a crash does. The objects stay on disk.
    mutating func kill() async throws {
        try await process?.end()
        process = nil
    }

    private mutating func end() async throws {
        try await kill()
        try FileManager.default.removeItem(at: directory)
    }

    /// The names of all objects.
    func keys() async throws -> [String] {
        let list = String(decoding: try await ask("GET", "?list-type=2"), as: UTF8.self)
        return list.matches(of: /<Key>([^<]+)<\/Key>/).map { String($0.output.1) }
    }

    /// The bytes of an object.
    func read(_ key: String) async throws -> [UInt8] {
        Array(try await ask("GET", "/\(key)"))
    }

    private func ask(_ method: String, _ path: String) async throws -> Data {
        let answer = directory.appending(path: UUID().uuidString)
        let (id, secret) = S3Server.keys
        let curl = try await Command.finish([
            "curl", "--silent", "--show-error", "--fail", "--max-time", "\(hangSeconds)", "--request", method,
            "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", "\(id):\(secret)", "--output", answer.path,
            "\(endpoint)/\(S3Server.bucket)\(path)",
        ])
        guard curl.code == 0 else { throw Failed(printed: curl.printed) }
        return FileManager.default.fileExists(atPath: answer.path) ? try Data(contentsOf: answer) : Data()
    }
}
