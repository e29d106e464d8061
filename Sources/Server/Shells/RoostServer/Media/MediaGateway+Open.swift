import Logging
import Metrics
import NIOPosix
import RoostAdmin
import RoostCore
import RoostMedia
import RoostSettings
import RoostStorage
import RoostTransport

extension MediaGateway {
    /// New files that wait to be offered to their other owners. Beyond this, the next comparison finds them.
    private static let uploadedMax = 4096

    /// Opens the media of a node.
    static func open(
        _ settings: MediaSettings, in directory: DataDirectory, node: NodeID, tls: PeerTLS?, counters: NodeCounters,
        losses: LossLedger, logger: Logger
    ) throws -> MediaGateway {
        var options = MediaOptions { ExpiryClock.now }
        options.checkTime = { WallClock.now }
        options.directory = directory
        options.limits = settings.limits
        options.freePercentMin = settings.freePercentMin
        let bucket = try settings.bucket.bucket().map {
            MediaBucket($0, credentials: try settings.bucket.keys(), logger: logger)
        }
        options.filesMove = bucket != nil
        // Clients leave an eighth of the descriptors free, mostly for the log and for other nodes.
        options.openFilesMax = OpenFileLimit.raise() / 16
        let (uploaded, announce) = AsyncStream.makeStream(
            of: MediaKeeper.Upload.self, bufferingPolicy: .bufferingNewest(MediaGateway.uploadedMax))
        options.onStored = { announce.yield(MediaKeeper.Upload(file: $0, at: .now)) }
        let reads = Counter(label: "roost_media_record_reads_total")
        options.onRecordRead = { reads.increment() }
        let store = try MediaStore.open(settings.path(in: directory.path), options: options, logger: logger)
        let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1, metricsDelegate: LoopPauses.Hook()).next()
        let gateway = MediaGateway(
            node: node, store: store, bucket: bucket, limits: options.limits, loop: loop, tls: tls, counters: counters,
            logger: logger)
        gateway.startKeeper(uploaded: uploaded, losses: losses)
        return gateway
    }
}
