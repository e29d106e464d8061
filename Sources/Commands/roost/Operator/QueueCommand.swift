import ArgumentParser
import Foundation
import RoostAdmin
import RoostCore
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

        @Argument(help: "The user's name.", transform: UserOptions.folded)
        var name: String
        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json = false

        func validate() throws {
            guard UserName(name) != nil else {
                throw ValidationError("'\(name)' is not a user name: 1 to 64 of a-z 0-9 . _ -")
            }
        }

        func run() async throws {
            let queue = try await node.get("/admin/v1/queue?user=\(name)", as: QueueAnswer.self)
            if json { return try printJSON(queue) }
            print("\(queue.user), copy on \(queue.node)")
            print("  messages  \(queue.messages) in \(queue.streams) streams, \(ByteCount.text(queue.bytes))")
            if let oldest = queue.oldestSentAtMs {
                print(
                    "  oldest    \(Date(timeIntervalSince1970: Double(oldest.milliseconds) / 1000).formatted(.iso8601))"
                )
            }
            for device in queue.devices { print("  device    \(device.device)  \(device.messages) pending") }
        }
    }
}
