import Glibc
import NIOCore
import RoostCore
import RoostServerCore
import RoostTransport
import Testing

@Suite("The listener of the client port")
struct ListenerTests {
    @Test func `the listener does not spin when it is out of file descriptors, and accepts again later`() async throws {
        try await TestServer.run { server in
            // The guard is added with the first connection.
            let early = try await server.webSocket()
            let isAccepting = server.listener.eventLoop.flatSubmit {
                server.listener.pipeline.fireErrorCaught(IOError(errnoCode: EMFILE, reason: "accept"))
                return server.listener.getOption(.autoRead)
            }
            #expect(try await !isAccepting.get())
            #expect(await early.echoes("still here"))

            // The kernel accepts the connection at once, the server only after its pause.
            let late = try await server.connect()
            late.send(RawClient.upgrade())
            #expect(await late.waits { $0.isUpgraded })
            #expect(try await server.listener.getOption(.autoRead).get())
            #expect(await late.echoes("here too"))
        }
    }

    @Test(arguments: [(256, 192), (1024, 896), (20_000, 17_500), (10, 1)])
    func `the limit of connections leaves files for other uses`(fileDescriptors: Int, expected: Int) {
        #expect(ClientPort.bounds(fileDescriptors: fileDescriptors).all == expected)
    }
}
