import Foundation
import Glibc
import NIOCore
import NIOPosix
import RoostClient

/// A Unix socket through which `roost send` reaches a running chat or listener: only one process can use a device's
/// keys. A request and its outcome are one line of JSON each.
final class SendSocket: Sendable {
    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>

    private let directory: Int32

    static let endedEarly = "the running chat or listener has not answered: see its history before you send again"
    private static let lineBytesMax = 1 << 20

    init(in directory: DeviceDirectory) throws {
        self.directory = open(directory.url.path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        // A process that reaches the socket can write in the user's name.
        guard self.directory >= 0, fchmod(self.directory, 0o700) == 0 else {
            throw ChatFailure("cannot use \(directory.url.path): \(String(cString: strerror(errno)))")
        }
    }

    deinit {
        close(directory)
    }

    /// The directory's own path may be longer than the 107 bytes of a socket's address.
    private var path: String { "/proc/self/fd/\(directory)/socket" }

    /// Performs requests until the returned task is cancelled.
    func serve(_ client: RoostClient) async throws -> Task<Void, any Error> {
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .bind(unixDomainSocketPath: path, cleanupExistingSocketFile: true, childChannelInitializer: Self.wrap)
        return Task {
            try await listener.executeThenClose { connections in
                try await withThrowingDiscardingTaskGroup { group in
                    for try await connection in connections { group.addTask { await self.answer(connection, client) } }
                }
            }
        }
    }

    /// Hands a request over. Returns `nil` if nobody listens.
    func forward(_ request: SendRequest) async throws -> SendRequest.Outcome? {
        let connection: Connection
        do {
            connection = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .connect(unixDomainSocketPath: path, channelInitializer: Self.wrap)
        } catch is IOError {
            return nil
        }
        // The other process may be suspended.
        let outcome = try await withTimeout(request.timeout + .seconds(5)) {
            try await connection.executeThenClose { input, output in
                try await output.write(self.line(request))
                return try await self.read(SendRequest.Outcome.self, from: input)
            }
        }
        return outcome ?? .failed(reason: Self.endedEarly)
    }

    private func answer(_ connection: Connection, _ client: RoostClient) async {
        do {
            try await connection.executeThenClose { input, output in
                let request = try await read(SendRequest.self, from: input)
                try await output.write(line(await request.perform(with: client)))
            }
        } catch {
            // The sender has gone, or sees that the connection ends.
        }
    }

    private static func wrap(_ channel: any Channel) -> EventLoopFuture<Connection> {
        channel.eventLoop.makeCompletedFuture { try Connection(wrappingChannelSynchronously: channel) }
    }

    private func line(_ value: some Encodable) throws -> ByteBuffer {
        ByteBuffer(bytes: try JSONEncoder().encode(value) + [UInt8(ascii: "\n")])
    }

    private func read<Value: Decodable>(
        _ type: Value.Type, from input: NIOAsyncChannelInboundStream<ByteBuffer>
    ) async throws -> Value {
        var line = Data()
        for try await part in input {
            line.append(contentsOf: part.readableBytesView)
            if line.last == UInt8(ascii: "\n") { return try JSONDecoder().decode(type, from: line) }
            if line.count > Self.lineBytesMax { break }
        }
        throw ChatFailure(Self.endedEarly)
    }
}
