import ArgumentParser
import RoostCore

/// The shape of `offline`.
struct OfflineOptions: ParsableArguments {
    @Option(help: "Offline users.")
    var users = 100

    @Option(help: "Waiting messages for each user; a queue holds \(Limits.mailboxMessagesMax).")
    var messages = 1000

    @Option(help: "Bytes of each message, at least 16; random, so that they do not compress.")
    var bytes = 200

    @Option(help: "Number of writers.")
    var writers = 20

    @Option(help: "Writers for each user.")
    var fanIn = 1

    @Option(help: "Messages of one writer that may wait for `sent`.")
    var window = 64

    @Option(help: "Event loops (threads) of the load generator.")
    var loops = 1

    @Option(help: "Seconds to watch the size of the data after the queues are empty.")
    var cleaningSeconds = 60

    @Flag(help: "Kill and restart each node, one after the other, while the queues are full; needs ./cluster/up.")
    var restart = false

    @Flag(help: "Only fill the queues, and leave the messages there. This prints no report.")
    var keep: Bool = false

    func validate() throws {
        guard users >= 1, users <= 20_000 else { throw ValidationError("--users must be 1 to 20000") }
        guard messages >= 1, messages <= Limits.mailboxMessagesMax else {
            throw ValidationError("--messages must be 1 to \(Limits.mailboxMessagesMax)")
        }
        guard bytes >= LoadBody.headerBytes, bytes <= Limits.bodyBytesMax else {
            throw ValidationError("--bytes must be \(LoadBody.headerBytes) to \(Limits.bodyBytesMax)")
        }
        guard writers >= 1, writers <= 10_000 else { throw ValidationError("--writers must be 1 to 10000") }
        guard fanIn >= 1, fanIn <= writers else { throw ValidationError("--fan-in must be 1 to --writers") }
        guard messages <= fanIn * Limits.contactMessagesMax else {
            throw ValidationError(
                "one writer may have \(Limits.contactMessagesMax) messages waiting for a user: raise --fan-in")
        }
        guard window >= 1, window <= Limits.unsentMessagesMax else {
            throw ValidationError("--window must be 1 to \(Limits.unsentMessagesMax)")
        }
        guard loops >= 1, loops <= 64, cleaningSeconds >= 0 else {
            throw ValidationError("--loops must be 1 to 64, and --cleaning-seconds at least 0")
        }
    }
}
