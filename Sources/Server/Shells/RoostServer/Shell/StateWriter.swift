import NIOCore
import NIOPosix
import RoostStorage

/// Writes the small files of the data directory on its own thread, one after the other, so that no event loop waits for
/// a slow disk.
final class StateWriter: Sendable {
    private let directory: DataDirectory
    private let thread = NIOThreadPool(numberOfThreads: 1)

    init(_ directory: DataDirectory) {
        self.directory = directory
        thread.start()
    }

    /// Replaces the content of a file. Completes on the loop once it is on stable storage.
    func write(_ name: String, _ bytes: [UInt8], for loop: any EventLoop) -> EventLoopFuture<Void> {
        thread.runIfActive(eventLoop: loop) { [directory] in try directory.write(name, bytes) }
    }

    /// Finishes the earlier writes, then ends the thread.
    func close() async throws {
        try await thread.runIfActive {}
        try await thread.shutdownGracefully()
    }
}
