import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import RoostCore

/// The HTTP resources of one node. Each request uses its own connection: requests are rare, and each may go to another
/// node. ``KeptConnection`` is for a series of them.
public struct NodeResources: Sendable {
    /// The node.
    public let address: NodeAddress
    /// The default token for requests.
    let token: String?
    /// The timeout for an answer, in seconds.
    public var answerSeconds = NodeResources.answerSecondsMax
    /// The login name that the admin port records with each change.
    public var operatorName: String?
    let group: any EventLoopGroup

    /// The timeout for a connection, in seconds.
    public static let connectSecondsMax = 5
    /// The default timeout for an answer, in seconds. A node gives up a ring change after 30 seconds and reports that.
    public static let answerSecondsMax = 40
    /// The maximum length of an answer: the ring of a large cluster takes a few hundred KiB of JSON.
    public static let answerBytesMax = 16 * 1024 * 1024

    /// Creates the resources of the node at `address`, using the loops of `group`.
    public init(
        _ address: NodeAddress, token: String? = nil,
        group: any EventLoopGroup = MultiThreadedEventLoopGroup.singleton
    ) {
        self.address = address
        self.token = token
        self.group = group
    }

    /// Creates an account and its first device. On the admin port, an operator creates it for somebody else.
    public func register(
        _ name: String, password: String, asOperator: Bool = false
    ) async throws(ClientError) -> Credentials {
        var request: LoginRequest = LoginRequest(name, password)
        request.session = true
        return try await credentials(asOperator ? "/admin/v1/users" : "/v1/users", request)
    }

    /// Logs in: as a new device, as a replacement for the device `replaced`, or with a new token for `device`.
    public func logIn(
        _ name: String, password: String, device: DeviceID? = nil, replacing replaced: DeviceID? = nil
    ) async throws(ClientError) -> Credentials {
        var request: LoginRequest = LoginRequest(name, password)
        (request.device, request.replace) = (device.map(String.init), replaced.map(String.init))
        return try await credentials("/v1/sessions", request)
    }

    /// Gets the JSON at `path`. An error status throws ``ClientError/refused(url:status:code:text:)``.
    public func get(_ path: String, token: String? = nil) async throws(ClientError) -> [UInt8] {
        let answer = try await request(.GET, path, token: token)
        guard answer.isSuccess else { throw answer.refusal(of: "\(address)\(path)") }
        return answer.body
    }

    /// Sends a request and reads the complete answer, whatever its status.
    public func request(
        _ method: HTTPMethod, _ path: String, token: String? = nil, headers: HTTPHeaders = [:], json: [UInt8]? = nil
    ) async throws(ClientError) -> HTTPAnswer {
        var head = head(method, path, token: token)
        head.headers.add(contentsOf: headers)
        return try await exchange(head, json: json, on: connect())
    }

    /// The head of a request to this node, on a connection of its own.
    func head(_ method: HTTPMethod, _ path: String, token: String? = nil) -> HTTPRequestHead {
        var head = HTTPRequestHead(version: .http1_1, method: method, uri: path)
        head.headers.add(name: "Host", value: address.authority)
        head.headers.add(name: "Connection", value: "close")
        if let token = token ?? self.token { head.headers.add(name: "Authorization", value: "Bearer \(token)") }
        if let name = operatorName, name.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) {
            head.headers.add(name: "Roost-Operator", value: name)
        }
        return head
    }

    func connect() -> EventLoopFuture<any Channel> {
        ClientBootstrap(group: group.next()).connect(to: address).flatMapThrowing { channel in
            // Added only to the successful connection: if a name has several addresses, failed attempts must not
            // answer.
            try channel.pipeline.syncOperations.addHTTPClientHandlers()
            return channel
        }
    }

    func exchange(
        _ head: HTTPRequestHead, json: [UInt8]?, on connection: EventLoopFuture<any Channel>
    ) async throws(ClientError) -> HTTPAnswer {
        let answer = connection.eventLoop.makePromise(of: HTTPAnswer.self)
        var head = head
        if let json {
            head.headers.add(name: "Content-Type", value: "application/json")
            head.headers.add(name: "Content-Length", value: String(json.count))
        }
        let (request, url, seconds) = (head, "\(address)\(head.uri)", answerSeconds)
        connection.flatMapThrowing { channel in
            guard channel.isActive else { throw ClientError.connectionLost(url: url) }
            try channel.pipeline.syncOperations.addHandler(
                HTTPAnswerCollector(
                    answer: answer, url: url, bodyBytesMax: NodeResources.answerBytesMax,
                    keepsOpen: request.isKeepAlive))
            channel.write(HTTPClientRequestPart.head(request), promise: nil)
            if let json {
                channel.write(HTTPClientRequestPart.body(.byteBuffer(ByteBuffer(bytes: json))), promise: nil)
            }
            channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
            let timer = channel.eventLoop.scheduleTask(in: .seconds(Int64(seconds))) {
                answer.fail(ClientError.timedOut(url: url, seconds: seconds))
                channel.close(promise: nil)
            }
            answer.futureResult.whenComplete { _ in timer.cancel() }
        }
        .whenFailure { answer.fail($0) }
        do {
            return try await answer.futureResult.get()
        } catch let error as ClientError {
            throw error
        } catch {
            throw .unreachable(url: address.description, reason: connectionFailure(error))
        }
    }

    private func credentials(_ path: String, _ request: LoginRequest) async throws(ClientError) -> Credentials {
        let url = "\(address)\(path)"
        let json: [UInt8]
        do {
            json = try [UInt8](JSONEncoder().encode(request))
        } catch {
            preconditionFailure("a name and a password could not be encoded: \(error)")
        }
        let answer = try await self.request(.POST, path, json: json)
        guard answer.isSuccess else { throw answer.refusal(of: url) }
        do {
            return try JSONDecoder().decode(Credentials.self, from: Data(answer.body))
        } catch {
            throw .malformedAnswer(url: url, reason: "the credentials are missing")
        }
    }
}

/// A short reason for a failed connection. If several addresses were tried, the last one counts.
func connectionFailure(_ error: any Error) -> String {
    switch error {
    case let error as NIOConnectionError:
        if let failure = error.connectionErrors.last { return connectionFailure(failure.error) }
        return "unknown host \(error.host)"
    case let error as IOError: return String(cString: strerror(error.errnoCode))
    case ChannelError.connectTimeout(let amount): return "no answer within \(amount.nanoseconds / 1_000_000_000) s"
    case let error as NIOSSLExtraError where error == .failedToValidateHostname:
        return "its certificate is for another host"
    case NIOSSLError.handshakeFailed where "\(error)".contains("CERTIFICATE_VERIFY_FAILED"):
        return "its certificate has expired or is not trusted. For a private authority, set SSL_CERT_FILE"
    case NIOSSLError.handshakeFailed: return "the TLS handshake failed. Check that the port speaks HTTPS"
    case NIOSSLError.noSuchFilesystemObject: return "the file in SSL_CERT_FILE does not exist"
    default: return "\(error)"
    }
}
