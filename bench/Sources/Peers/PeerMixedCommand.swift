import ArgumentParser

struct PeerMixedCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "peer-mixed", abstract: "Run the workload of `mixed` on ejabberd.",
        discussion: """
            Missing messages are reported but do not fail the run: a client that leaves a room misses its messages, \
            unless there is an archive. ./bench/compare --day starts the server with the right settings.
            """)

    @OptionGroup var options: PeerOptions
    @OptionGroup var features: XMPPChatClient.Features
    @OptionGroup var mixed: MixedOptions
    @OptionGroup var output: OutputOptions

    func validate() throws {
        guard options.peer == .ejabberd else { throw ValidationError("only ejabberd has groups and presence") }
    }

    func run() async throws {
        let server = try options.server()
        try OpenFiles.require(mixed.people)
        let run = MixedRun(
            scenario: "peer-mixed", options: mixed, nodes: [server.address], servers: [server.process],
            people: (0..<mixed.people).map(options.peer.credentials), incidents: [], service: .xmpp(features))
        try output.show(await run.run())
    }
}
