import AsyncHTTPClient
import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostCore
import RoostHTTP
import Synchronization

/// Sends requests to the provider, a limited number at once, and reads their JSON answers.
final class ProviderRequests: Sendable {
    private static let runningMax = 32
    private static let answerBytesMax = 256 << 10
    private static let timeout = TimeAmount.seconds(8)
    private static let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1)

    private let running = Atomic<Int>(0)

    func get<Answer: Decodable>(
        _ type: Answer.Type, from address: String, bearer: String? = nil
    ) async throws(OIDCFailure) -> Answer {
        var request: HTTPClientRequest = HTTPClientRequest(url: address)
        if let bearer { request.headers.add(name: "Authorization", value: "Bearer \(bearer)") }
        return try await send(request)
    }

    func post<Answer: Decodable>(
        _ type: Answer.Type, to address: String, form: String, authorization: String?
    ) async throws(OIDCFailure) -> Answer {
        var request = HTTPClientRequest(url: address)
        request.method = .POST
        request.headers.add(name: "Content-Type", value: "application/x-www-form-urlencoded")
        if let authorization { request.headers.add(name: "Authorization", value: authorization) }
        request.body = .bytes(ByteBuffer(string: form))
        return try await send(request)
    }

    private func send<Answer: Decodable>(_ request: HTTPClientRequest) async throws(OIDCFailure) -> Answer {
        defer { running.subtract(1, ordering: .relaxed) }
        guard running.add(1, ordering: .relaxed).newValue <= Self.runningMax else { throw .busy }
        var request = request
        request.headers.add(contentsOf: [("Accept", "application/json"), ("User-Agent", "Roost")])
        let answer: (status: UInt, body: ByteBuffer)
        do {
            answer = try await Self.exchange(request)
        } catch {
            throw .unusable("no answer from \(request.url): \(error)")
        }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        do {
            return try decoder.decode(Answer.self, from: Data(answer.body.readableBytesView))
        } catch {
            throw .unusable("\(request.url) answers \(answer.status) without the expected JSON: check oidc-issuer")
        }
    }

    private static func exchange(_ request: HTTPClientRequest) async throws -> (status: UInt, body: ByteBuffer) {
        let host: String? = URL(string: request.url).flatMap { $0.scheme == "https" ? $0.host : nil }
        let configuration = HTTPClient.Configuration.service(
            certifiedName: host.flatMap { IPAddress($0) == nil ? $0 : nil },
            timeout: .init(connect: timeout, read: timeout))
        return try await HTTPClient.withHTTPClient(eventLoopGroup: loop, configuration: configuration) { client in
            let answer = try await client.execute(request, timeout: timeout)
            return (answer.status.code, try await answer.body.collect(upTo: answerBytesMax))
        }
    }
}
