import Foundation
import Hummingbird
import RoostAPI
import ServiceLifecycle

/// A part of the admin port. One with work in the background is also a `Service`.
package protocol AdminFeature: Sendable {
    /// Adds its routes, which may throw a `Denial`, and begins to answer other nodes.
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
    func body<Value: Decodable>(of request: Request) async throws(Denial) -> Value {
        do {
            return try await requestDecoder.decode(Value.self, from: request, context: self)
        } catch let error as DecodingError {
            throw .badAdminRequest("the body is not the expected JSON: \(JSONMistake.text(of: error))")
        } catch {
            throw .badAdminRequest("the body is not the expected JSON: see the manual's page about the admin API")
        }
    }
}

extension Response {
    /// Makes an answer away from the event loop of the admin port, and goes on if the caller leaves.
    package static func detached(_ make: @escaping @Sendable () async throws -> some Encodable & Sendable) async throws
        -> Response
    {
        try await Task.detached { json(try await ClosingRefusal.explaining(make)) }.value
    }
}
