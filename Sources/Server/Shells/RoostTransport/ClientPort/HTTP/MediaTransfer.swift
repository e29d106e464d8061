import Glibc
import NIOCore
import NIOHTTP1

/// The progress of a request that carries a file, in either direction. It may take hours, but must not stall.
struct MediaTransfer {
    /// A transfer must move this many bytes before each deadline: 1 KiB a second.
    static let bytesMin = 60 * 1024
    private static let path = "/v1/media"
    /// The bytes of a file that the kernel takes beyond those on their way. Without this limit it takes megabytes at
    /// once and then nothing for minutes, so that a slow client would seem to stall.
    private static let unsentBytesMax = 128 * 1024

    private var bytes = 0

    /// Begins to count; `nil` if the request is for another resource.
    init?(_ head: HTTPRequestHead, bulkPrefixes: [String]) {
        let path = head.path
        let isMedia: Bool = path == MediaTransfer.path || path.hasPrefix(MediaTransfer.path + "/")
        guard isMedia || bulkPrefixes.contains(where: { path.hasPrefix($0) }) else { return nil }
    }

    /// Makes the progress of a slow client visible.
    static func limitUnsentBytes(of channel: any Channel) {
        do {
            try channel.syncOptions?.setOption(
                .tcpOption(NIOBSDSocket.Option(rawValue: TCP_NOTSENT_LOWAT)), value: unsentBytesMax)
        } catch {
            // The channel is closed, or the system does not know the option. Then very slow clients connect again.
        }
    }

    /// Counts bytes of the file.
    mutating func move(_ count: Int) {
        bytes += count
    }

    /// Whether enough bytes have moved since the last call.
    mutating func isMoving() -> Bool {
        defer { bytes = 0 }
        return bytes >= MediaTransfer.bytesMin
    }
}
