import ArgumentParser
import RoostAdmin
import RoostConnection

extension UserCommand {
    /// `roost user move`
    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "move", abstract: "Make another region a user's home.",
            discussion: """
                The account, its keys, contacts and waiting messages move. The devices stay logged in, and messages \
                wait for a moment. The nodes finish a move even if this command ends. A traveller needs no move.
                """)

        @OptionGroup var user: UserOptions
        @Option(help: "The new home, as `roost region list` names it.", transform: UserOptions.folded)
        var region: String
        @Flag(help: "Do not wait until the user has arrived.")
        var detach: Bool = false
        @Option(help: ArgumentHelp("How long to wait for the arrival.", valueName: "time"))
        var wait: String = "2m"

        func run() async throws {
            let end: ContinuousClock.Instant = .now + (try TargetOptions.limit(ofWait: wait))
            var answer: HomeAnswer = try await user.node.post(
                "/admin/v1/user/move", ["user": user.name, "region": region], answerSeconds: 30, as: HomeAnswer.self)
            if let warning = answer.warning { Output.warning("Warning: \(warning)") }
            while !detach, answer.movingTo == region {
                guard .now < end else {
                    throw Refused(
                        "\(user.name) has not arrived yet. See roost region list, then run this command again.")
                }
                try await Task.sleep(for: .milliseconds(100))
                do {
                    answer = try await user.node.get("/admin/v1/user/home?user=\(user.name)", as: HomeAnswer.self)
                } catch ClientError.refused(_, _, code: "UNAVAILABLE", _) {
                    continue
                }
            }
            guard detach || answer.home == region else {
                throw Refused("The move was given up, and \(user.name) stays in \(answer.home). See roost region list.")
            }
            Output.warning("Back up \(region) after the move: the restore of an older backup needs --movers-from.")
            if user.json { return try printJSON(answer) }
            print("\(user.name) is \(answer.home == region ? "at home in" : "moving to") \(region).")
        }
    }
}
