import NIOCore
import NIOHTTP1

/// One connection to a node, for requests that follow each other. Close it after the last one, or after an error.
public struct KeptConnection: Sendable {
    private let resources: NodeResources
    private var channel: EventLoopFuture<any Channel>?

    /// Creates the value. The first request connects.
    public init(to resources: NodeResources) {
        self.resources = resources
    }

    /// Sends a request and reads the complete answer. It connects again if the last answer has ended the connection.
    public mutating func request(
        _ method: HTTPMethod, _ path: String, json: [UInt8]?
    ) async throws(ClientError) -> HTTPAnswer {
        var head = resources.head(method, path)
        head.headers.remove(name: "Connection")
        let open = channel ?? resources.connect()
        channel = open
        let answer = try await resources.exchange(head, json: json, on: open)
        if answer.headers[canonicalForm: "Connection"].contains(where: { $0.lowercased() == "close" }) { channel = nil }
        return answer
    }

    /// Closes the connection.
    public func close() {
        channel?.whenSuccess { $0.close(promise: nil) }
    }
}
