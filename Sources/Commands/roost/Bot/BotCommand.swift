import ArgumentParser
import Foundation
import RoostClient

struct BotCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "bot", abstract: "Run bots in any language, and take alerts, over HTTP.",
        subcommands: [Serve.self, Secrets.self])

    struct Serve: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Serve Telegram's Bot API and hooks for one account.",
            discussion: """
                The gateway has the account's keys, so run it on your own machine. It prints its address and token:

                  ROOST_PASSWORD=… roost bot serve --user robot --register --hook @bob
                  curl "http://127.0.0.1:8081/bot$TOKEN/sendMessage" -d chat_id=@bob -d text=hello
                  curl "http://127.0.0.1:8081/hooks/$SECRET" -d "backup done"

                Libraries for Telegram work with this base address, for texts, files and reactions.
                """)

        @Option(help: ArgumentHelp("The address for your programs. It has no TLS.", valueName: "host:port"))
        var listen: String = "127.0.0.1:8081"

        @Option(
            help: ArgumentHelp(
                "Take alerts for a group's name or id, or for @NAME. Repeat the option for more.", valueName: "name"))
        var hook: [String] = []

        @Flag(help: "Replace the token and the secrets of the hooks. Forget the hooks that are not named.")
        var newSecrets: Bool = false

        @Flag(help: "Print no secret, as for a log. `roost bot secrets` prints them.")
        var hideSecrets: Bool = false

        @Option(help: ClientOptions.userHelp)
        var user: String?

        @OptionGroup var options: ClientOptions

        func run() async throws {
            guard let match = listen.wholeMatch(of: /(?:\[(.+)\]:|([^:]*):)?([0-9]+)/), let port = UInt16(match.3)
            else {
                throw ValidationError("--listen takes an address such as 127.0.0.1:8081")
            }
            let host: String = (match.1 ?? match.2).flatMap { $0.isEmpty ? nil : String($0) } ?? "127.0.0.1"
            try await ChatFailure.escaping {
                try await options.serve(user, needsKeys: true) { client, name in
                    let gateway: BotGateway = BotGateway(client: client, user: name, directory: await client.directory)
                    let secrets: BotSecrets = try await gateway.prepare(hooks: hook, renewingSecrets: newSecrets)
                    try await gateway.run(secrets, hooks: hook, host: host, port: Int(port), showsSecrets: !hideSecrets)
                }
            }
        }
    }

    struct Secrets: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Print the gateway's address, its token and its hooks.")

        @Option(help: ClientOptions.userHelp)
        var user: String?

        @OptionGroup var options: ClientOptions

        func run() async throws {
            try await ChatFailure.escaping {
                guard let secrets = try BotSecrets(in: try await options.directory(of: user).url) else {
                    throw ChatFailure("this device has no secrets yet: `roost bot serve` makes them")
                }
                secrets.lines(withSecrets: true).forEach(Output.line)
            }
        }
    }
}
