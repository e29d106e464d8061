import NIOCore

/// A file on this node's disk that is open for a download. The system copies its bytes straight into the client's
/// socket, so that a download needs no memory here. Deletions do not disturb it: an open file keeps its bytes.
public final class FileOnDisk: Sendable {
    /// The bytes that are loaded and handed to the event loop at once.
    private static let pieceBytes = 1024 * 1024

    /// The type that `FileRegion` needs. It owns no descriptor: `release` closes the file.
    private let handle: NIOFileHandle
    private let load: @Sendable (Range<Int>) async -> Bool
    private let release: @Sendable () -> Void

    /// Wraps an open file.
    /// - Parameters:
    ///   - descriptor: the system's file descriptor.
    ///   - load: reads bytes into the system's cache: an event loop must not wait for the disk when it sends them.
    ///     Returns false if the file does not have all of them.
    ///   - release: closes the file.
    public init(
        descriptor: Int32, load: @escaping @Sendable (Range<Int>) async -> Bool,
        release: @escaping @Sendable () -> Void
    ) {
        handle = NIOFileHandle(_deprecatedTakingOwnershipOfDescriptor: descriptor)
        self.load = load
        self.release = release
    }

    deinit {
        // The client may go away before its response begins. Then nothing was sent.
        close()
    }

    /// Sends bytes of the file as a part of the response that has begun on the channel, as fast as the client takes
    /// them. Then closes the file.
    func send(_ range: Range<Int>, to channel: any Channel) async throws {
        do {
            try await sendPieces(of: range, to: channel)
        } catch {
            // The client must see that the file is cut off, and nothing may use the descriptor when it is closed.
            channel.close(promise: nil)
            try await channel.closeFuture.get()
            close()
            throw error
        }
        close()
    }

    /// While one piece is on its way, the next one is loaded.
    private func sendPieces(of range: Range<Int>, to channel: any Channel) async throws {
        var last = channel.eventLoop.makeSucceededVoidFuture()
        var offset = range.lowerBound
        while offset < range.upperBound {
            try Task.checkCancellation()
            let end = min(offset + FileOnDisk.pieceBytes, range.upperBound)
            guard await load(offset..<end) else { throw Denial.mediaUnavailable }
            let sent = channel.eventLoop.makePromise(of: Void.self)
            channel.triggerUserOutboundEvent(
                FileRegion(fileHandle: handle, readerIndex: offset, endIndex: end), promise: sent)
            try await last.get()
            last = sent.futureResult
            offset = end
        }
        try await last.get()
    }

    private func close() {
        do {
            _ = try handle.takeDescriptorOwnership()
            release()
        } catch {
            // The file is closed already.
        }
    }
}
