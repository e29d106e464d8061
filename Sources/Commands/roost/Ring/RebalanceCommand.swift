import ArgumentParser
import RoostOperator

/// `roost rebalance`
struct RebalanceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebalance", abstract: "Watch, pause, limit or abort the move of data between nodes.",
        discussion: """
            Data moves when nodes are added, removed, replaced or forgotten. Any node shows the progress, no matter \
            where the change was started. Without a subcommand, this command watches until all data has moved.
            """,
        subcommands: [Show.self, Limit.self, Pause.self, Resume.self, Abort.self, Divide.self],
        defaultSubcommand: Show.self)

    /// `roost rebalance show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Watch until all data has moved. Ctrl-C ends only the watching.")

        @OptionGroup var node: NodeOption
        @Flag(help: "Print the progress once and exit.")
        var once = false
        @Flag(help: "Print one JSON object per line.")
        var json = false

        func run() async throws {
            var link = ClusterLink(try await node.find().access)
            let progress = try await link.get("/admin/v1/ring/progress", as: MoveProgress.self)
            var view = MoveView()
            view.note(progress, atSeconds: 0)
            if once || progress.isAtRest { return try show(view, progress) }
            if !json, !progress.comingAndGoing.isEmpty { Output.line(progress.comingAndGoing) }
            link.learn(try await link.get("/admin/v1/status", as: [NodeReport].self))
            let last = try await MoveWatch(isJSON: json, suffix: node.suffix).run(link) { $0.isAtRest ? $0 : nil }
            view.note(last, atSeconds: 0)
            try show(view, last)
        }

        private func show(_ view: MoveView, _ progress: MoveProgress) throws {
            if json {
                if let report = ProgressReport(view) { Output.line(try JSONLine.text("progress", report)) }
            } else if progress.isAtRest {
                Output.line("Nothing moves: every node has its share (epoch \(progress.epoch)).")
            } else {
                let who = progress.comingAndGoing
                Output.line(who.isEmpty ? view.line() : "\(who): \(view.line())")
            }
        }
    }

    /// `roost rebalance limit`
    struct Limit: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "limit", abstract: "Limit how fast each node receives data.",
            discussion: "For example 50M or 1.5G; `none` removes the limit. The limit also applies to later moves.")

        @Argument(help: "Bytes per second, or none.")
        var amount: String
        @OptionGroup var node: NodeOption
        @OptionGroup var options: SettingOptions

        func run() async throws {
            let bytes = try ByteCount.parse(amount)
            if let number = Double(amount), number > 0, number < 10_000 {
                Output.warning(
                    "Warning: \(amount) means bytes a second. For MiB, run: roost rebalance limit \(amount)M\(node.suffix)"
                )
            }
            try await options.change(.limit(bytes), node)
        }
    }

    /// `roost rebalance pause`
    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "pause", abstract: "Start no further transfers. Those in progress finish.")

        @OptionGroup var node: NodeOption
        @OptionGroup var options: SettingOptions

        func run() async throws {
            try await options.change(.pause, node)
        }
    }

    /// `roost rebalance resume`
    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(commandName: "resume", abstract: "Continue after a pause.")

        @OptionGroup var node: NodeOption
        @OptionGroup var options: SettingOptions

        func run() async throws {
            try await options.change(.resume, node)
        }
    }

    /// `roost rebalance abort`
    struct Abort: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "abort", abstract: "Abort the move: joining nodes leave, leaving nodes stay.",
            discussion: "Data that has moved moves back. Nothing is lost.")

        @OptionGroup var node: NodeOption
        @OptionGroup var options: ChangeOptions

        func run() async throws {
            try await RingChanger(node: node, options: options).run(.abort)
        }
    }

    /// `roost rebalance islands`
    struct Divide: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "islands", abstract: "Divide a large ring, so that each node shares slots with few others.",
            discussion: "Nodes of different islands can then fail together. Aim at about nine nodes in each.")

        @Argument(help: "The number of islands; 1 joins them again.")
        var count: Int
        @OptionGroup var node: NodeOption
        @OptionGroup var options: ChangeOptions

        func validate() throws {
            guard count > 0 else { throw ValidationError("a ring has at least 1 island") }
        }

        func run() async throws {
            try await RingChanger(node: node, options: options).run(.islands(count))
        }
    }
}

/// Options of the commands that move nothing, so that there is no plan to confirm.
struct SettingOptions: ParsableArguments {
    @Flag(help: "Print one JSON object per line.")
    var json = false

    func change(_ verb: RingVerb, _ node: NodeOption) async throws {
        var options = ChangeOptions()
        options.yes = true
        options.detach = true
        options.json = json
        try await RingChanger(node: node, options: options).run(verb)
    }
}
