import ArgumentParser
import RoostOverview

extension BackupCommand {
    struct Unfollow: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unfollow",
            abstract: "End the warning about a follower that you have stopped for good. It deletes nothing.")

        @OptionGroup var node: NodeOption

        func run() async throws {
            _ = try await node.post(FollowLoop.reportPath, FollowerReport(), as: FollowerNote.self)
            print("The status expects no follower until one runs.")
        }
    }
}
