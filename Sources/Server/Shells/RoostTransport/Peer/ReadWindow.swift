import NIOCore

/// Lets a link read about two windows ahead of the node's work. The rest waits at the peer.
final class ReadWindow {
    /// Bytes read in the current window.
    var readBytes: Int = 0
    private let handled: () -> EventLoopFuture<Void>?
    /// Whether messages of the window before still wait.
    private var isNodeBehind: Bool = false
    private var isReading: Bool = true

    /// The future of `handled` succeeds, on the link's loop, when the node has handled all messages so far.
    init(handled: @escaping () -> EventLoopFuture<Void>?) {
        self.handled = handled
    }

    /// Stops or resumes reading. Call it after each read.
    func adjust(_ channel: any Channel) {
        if readBytes >= IncomingLinkHandler.windowBytes, !isNodeBehind, let done = handled() {
            (readBytes, isNodeBehind) = (0, true)
            done.assumeIsolated().whenComplete { [self] _ in
                isNodeBehind = false
                adjust(channel)
            }
        }
        let mayRead: Bool = !isNodeBehind || readBytes < IncomingLinkHandler.windowBytes
        guard mayRead != isReading else { return }
        isReading = mayRead
        channel.setOption(.autoRead, value: mayRead).whenFailure { _ in channel.close(promise: nil) }
    }
}
