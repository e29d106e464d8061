import Foundation
import NIOCore
import NIOPosix
import RoostConnection
import RoostFiles
import RoostHostile
import RoostNemesis

/// Uploads and reads files with requests written by hand, so that a test controls every byte and every header.
struct MediaClient {
    let user: Credentials

    struct Failed: Error, CustomStringConvertible {
        let description: String
    }

    /// Opens a connection and sends the head of a request.
    func open(
        _ method: String, _ path: String, at node: ClusterNode, _ fields: [String: String] = [:], length: Int = 0
    ) async throws -> RawSocket {
        let target = HostilePlan.Node(host: node.address.host, port: node.address.port)
        let socket = try await RawSocket.connect(
            to: target, deadline: .now() + .seconds(Int64(hangSeconds)),
            on: MultiThreadedEventLoopGroup.singleton.next())
        var all = ["Host": node.address.authority, "Content-Length": "\(length)", "Connection": "close"]
        all["Authorization"] = "Bearer \(user.token)"
        all.merge(fields) { $1 }
        let lines = all.map { "\($0.key): \($0.value)" }.sorted().joined(separator: "\r\n")
        await socket.send("\(method) \(path) HTTP/1.1\r\n\(lines)\r\n\r\n")
        return socket
    }

    /// Sends a request and waits for its answer.
    func ask(
        _ method: String, _ path: String, at node: ClusterNode, _ fields: [String: String] = [:], _ body: [UInt8] = []
    ) async throws -> RawAnswer {
        let socket = try await open(method, path, at: node, fields, length: body.count)
        await socket.send(body)
        defer { socket.close() }
        guard let answer = await socket.patientAnswer() else {
            throw Failed(description: "\(method) \(path): no answer")
        }
        return answer
    }

    // MARK: Uploads

    static let tus = ["Tus-Resumable": "1.0.0"]

    /// The header fields that begin an upload.
    static func creation(of file: FileID, length: Int, days: Int = 30) -> [String: String] {
        func encoded(_ text: String) -> String { Data(text.utf8).base64EncodedString() }
        return tus.merging([
            "Upload-Length": "\(length)", "Upload-Metadata": "id \(encoded("\(file)")),days \(encoded("\(days)"))",
        ]) { $1 }
    }

    static func part(at offset: Int) -> [String: String] {
        tus.merging(["Upload-Offset": "\(offset)", "Content-Type": "application/offset+octet-stream"]) { $1 }
    }

    static func id(of bytes: [UInt8]) -> FileID {
        var hasher = FileHasher()
        hasher.update(bytes)
        return hasher.id()
    }

    /// Begins an upload. Returns its path.
    func begin(_ bytes: [UInt8], at node: ClusterNode) async throws -> String {
        let fields = MediaClient.creation(of: MediaClient.id(of: bytes), length: bytes.count)
        let answer = try await ask("POST", "/v1/media", at: node, fields)
        guard answer.status == 201, let path = answer.fields["location"] else {
            throw Failed(description: "POST /v1/media: \(answer.status) \(answer.code ?? "")")
        }
        return path
    }

    /// The offset at which an upload continues.
    func offset(of upload: String, at node: ClusterNode) async throws -> Int {
        let answer = try await ask("HEAD", upload, at: node, MediaClient.tus)
        guard answer.status == 200, let offset = answer.fields["upload-offset"].flatMap({ Int($0) }) else {
            throw Failed(description: "HEAD \(upload): \(answer.status)")
        }
        return offset
    }

    /// Uploads a file in one request. Returns its id.
    func upload(_ bytes: [UInt8], at node: ClusterNode) async throws -> FileID {
        let path = try await begin(bytes, at: node)
        let answer = try await ask("PATCH", path, at: node, MediaClient.part(at: 0), bytes)
        guard answer.status == 204, answer.fields["upload-offset"] == "\(bytes.count)" else {
            throw Failed(description: "PATCH \(path): \(answer.status) \(answer.code ?? "")")
        }
        return MediaClient.id(of: bytes)
    }

    /// Reads a part of a file.
    func read(_ file: FileID, _ range: Range<Int>, at node: ClusterNode) async throws -> [UInt8] {
        let fields = ["Range": "bytes=\(range.lowerBound)-\(range.upperBound - 1)"]
        let answer = try await ask("GET", "/v1/media/\(file)", at: node, fields)
        guard answer.status == 206 else {
            throw Failed(description: "GET \(file): \(answer.status) \(answer.code ?? "")")
        }
        return answer.body
    }
}

extension RawSocket {
    /// Waits for an answer until the connection closes. `answer()` gives up after ten seconds of silence.
    func patientAnswer() async -> RawAnswer? {
        guard var first = await receive(within: Int64(hangSeconds * 1000)) else { return nil }
        return await answer(&first)
    }
}
