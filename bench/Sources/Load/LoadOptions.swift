import ArgumentParser
import RoostCore
import RoostFrameCodec

extension ClientEncoding: ExpressibleByArgument {}

/// The shape of the load of `pairs` and `floor`.
struct LoadOptions: ParsableArguments {
    @Option(help: "Pairs of a sender and a receiver.")
    var pairs = 200

    @Option(help: "Messages of one pair in flight; each `delivered` receipt makes room for one.")
    var window = 8

    @Option(help: "Bytes of each message, at least 16; random, so that they do not compress.")
    var bytes = 200

    @Option(help: "Seconds to measure.")
    var seconds = 10

    @Option(help: "Seconds of load before the measurement.")
    var warmup = 2

    @Option(help: "Encoding of the client protocol: proto or json.")
    var encoding = ClientEncoding.proto

    @Option(
        help: """
            Messages a second in total, due at fixed times independent of the server, instead of full windows. \
            Latency is then counted from the time when a message was due.
            """)
    var rate: Int?

    @Option(help: "Event loops (threads) of the load generator.")
    var loops = 1

    /// The most messages of one pair in flight. With a fixed rate this only protects the memory of the generator when a
    /// server has stopped.
    var outstandingMax: Int { rate == nil ? window : Limits.unsentMessagesMax }

    func validate() throws {
        guard pairs >= 1, pairs <= 100_000 else { throw ValidationError("--pairs must be 1 to 100000") }
        guard window >= 1, window <= Limits.unsentMessagesMax else {
            throw ValidationError("--window must be 1 to \(Limits.unsentMessagesMax)")
        }
        guard bytes >= LoadBody.headerBytes, bytes <= Limits.bodyBytesMax else {
            throw ValidationError("--bytes must be \(LoadBody.headerBytes) to \(Limits.bodyBytesMax)")
        }
        if let rate {
            guard rate >= 1, rate <= 10_000_000 else { throw ValidationError("--rate must be 1 to 10000000") }
        }
        guard seconds >= 1, warmup >= 0 else {
            throw ValidationError("--seconds must be at least 1, --warmup at least 0")
        }
        guard loops >= 1, loops <= 64 else { throw ValidationError("--loops must be 1 to 64") }
    }
}
