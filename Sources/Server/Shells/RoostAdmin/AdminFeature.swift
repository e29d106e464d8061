import Foundation
import HTTPTypes
import Hummingbird
import NIOCore
import RoostAPI
import ServiceLifecycle

/// A part of the admin port. One with work in the background is also a `Service`.
package protocol AdminFeature: Sendable {
    /// Adds its routes, which may throw an ``AdminRefusal``, and begins to answer other nodes.
    func add(to router: Router<ResourceContext>)
}

extension Service {
    /// Lets the tasks run until the shutdown. It does not wait for their end, so one that hangs delays no stop.
    package func keep(_ tasks: [Task<Void, any Error>]) async throws {
        defer { for task in tasks { task.cancel() } }
        do {
            try await gracefulShutdown()
        } catch is CancellationError {
            // Another service has failed or was slow to stop, and decides how the node ends.
        }
    }
}

/// Routes with JSON.
extension Router<ResourceContext> {
    package func answer(
        get path: RouterPath, _ make: @escaping @Sendable (Request) async throws -> some Encodable & Sendable
    ) {
        get(path) { request, _ in Response.json(try await make(request)) }
    }

    package func answer<Body: Decodable & Sendable>(
        post path: RouterPath, _ make: @escaping @Sendable (Body) async throws -> some Encodable & Sendable
    ) {
        post(path) { request, context in Response.json(try await make(try await context.body(of: request))) }
    }
}

extension ResourceContext {
    /// Decodes the JSON body of an operator's request.
    func body<Value: Decodable>(of request: Request) async throws(AdminRefusal) -> Value {
        do {
            return try await requestDecoder.decode(Value.self, from: request, context: self)
        } catch {
            throw .badRequest("the body is not the expected JSON: see the manual's page about the admin API")
        }
    }
}

extension Response {
    /// Makes an answer away from the event loop of the admin port, and goes on if the caller leaves.
    package static func detached(_ make: @escaping @Sendable () async throws -> some Encodable & Sendable) async throws
        -> Response
    {
        try await Task.detached { json(try await make()) }.value
    }

    package static func json(_ value: some Encodable) -> Response {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        do {
            let body = ByteBuffer(bytes: try encoder.encode(value))
            return Response(
                status: .ok, headers: [.contentType: "application/json; charset=utf-8"],
                body: ResponseBody(byteBuffer: body))
        } catch {
            preconditionFailure("an answer could not be encoded as JSON: \(error)")
        }
    }
}
