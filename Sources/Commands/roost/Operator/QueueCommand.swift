import ArgumentParser
import RoostAdmin
import RoostOperator

/// `roost queue`
struct QueueCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queue", abstract: "Inspect a user's pending messages.", subcommands: [Show.self])

    /// `roost queue show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Show the number, size and age of a user's pending messages, but no text.",
            discussion: "A node shows its own copy. A node without a copy names the nodes that have one.")

        @OptionGroup var user: UserOptions

        func run() async throws {
            let queue = try await user.node.get("/admin/v1/queue?user=\(user.name)", as: QueueAnswer.self)
            if user.json { return try printJSON(queue) }
            print("\(queue.user), copy on \(queue.node)")
            print("  messages  \(queue.messages) in \(queue.streams) streams, \(ByteCount.text(queue.bytes))")
            if let oldest = queue.oldestSentAtMs { print("  oldest    \(oldest.utcText)") }
            for device in queue.devices { print("  device    \(device.device)  \(device.messages) pending") }
        }
    }
}
