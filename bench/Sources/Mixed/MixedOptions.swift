import ArgumentParser
import RoostCore

/// The shape of the mixed chat workload.
struct MixedOptions: ParsableArguments {
    @Option(help: "People.")
    var people = 200

    @Option(help: "Messages a second of all people together, at random times.")
    var rate = 500

    @Option(help: "Seconds to run.")
    var seconds = 30

    @Option(help: "Seconds of load before the measurement. Before these, people write once to each of their contacts.")
    var warmup: Int = 0

    @Option(help: "Percentage of the people who are away until the end. They get messages, but write none.")
    var away: Int = 0

    @Option(help: "Bytes of each message; at least 40.")
    var bytes = 200

    @Option(help: "Percentage of the online people who disconnect in each second, for 2 to 8 seconds.")
    var leaving = 2.0

    @Option(help: "Seed for all random choices.")
    var seed: UInt64 = 1

    @Option(help: "Event loops (threads) of the load generator.")
    var loops = 1

    func validate() throws {
        guard (2...50_000).contains(people), rate >= 1, seconds >= 1 else {
            throw ValidationError("--people must be 2 to 50000, --rate and --seconds at least 1")
        }
        guard (MixedMessage.headerBytes...Limits.bodyBytesMax).contains(bytes) else {
            throw ValidationError("--bytes must be \(MixedMessage.headerBytes) to \(Limits.bodyBytesMax)")
        }
        guard warmup >= 0, (0...99).contains(away) else {
            throw ValidationError("--warmup must be at least 0, and --away 0 to 99")
        }
        guard (0...50).contains(leaving), loops >= 1, loops <= 64 else {
            throw ValidationError("--leaving must be 0 to 50, and --loops 1 to 64")
        }
    }
}
