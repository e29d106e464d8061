import ArgumentParser
import Foundation
import RoostCore
import RoostMessages
import RoostNode
import RoostServerCore
import RoostStorage

/// `roost log`
struct LogCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log", abstract: "Inspect a node's log.", subcommands: [Inspect.self])

    /// `roost log inspect`
    struct Inspect: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "inspect",
            abstract: "Show segments, blocks, live and dead bytes and compression, and verify all checksums.",
            discussion: """
                The command only reads, so the node can keep running. The exit code is 1 if the log is damaged.

                With --between and two names it shows what the log contains of their conversation, but never the text. \
                After an erasure only marks are left: numbers that keep a late copy from coming back.
                """)

        @Argument(help: "The node's data directory.")
        var directory: String
        @Option(
            name: .customLong("between"), parsing: .upToNextOption,
            help: "Two users: count the records of their conversation.")
        var between: [String] = []
        @Option(help: "The key file of an encrypted log.")
        var dataKey: String?
        @Flag(help: "Print JSON.")
        var json = false

        func run() throws {
            let people = try people()
            var shard = ShardMachine(
                node: UniqueID(high: 0, low: 0), nodeName: "", shard: 0, random: SeededRandom(seed: 0))
            var records = MailboxRecords(of: people)
            var unreadable = 0
            let keyring = try dataKey.map { try KeyFile($0).keyring() }
            _ = try LogInspection(of: directory, keyring: keyring) { replayed in
                guard replayed.kind == ReplicaRecord.Kind.bundle.rawValue else { return }
                do throws(ByteReaderError) {
                    try shard.preview(
                        slot: replayed.slot, kind: replayed.kind, head: replayed.head, bodyBytes: replayed.bodyBytes,
                        at: replayed.location)
                } catch {
                    unreadable += 1
                }
            }
            let bodies = try LogInspection.bodies(of: directory, keyring: keyring)
            var inspection = try LogInspection(of: directory, keyring: keyring) { replayed in
                do throws(ByteReaderError) {
                    try shard.replay(
                        slot: replayed.slot, kind: replayed.kind, head: replayed.head, bodyBytes: replayed.bodyBytes,
                        at: replayed.location, readBundle: bodies.body)
                    try records.add(replayed, bodies: bodies)
                } catch {
                    unreadable += 1
                }
            }
            if unreadable > 0 {
                let warning = "\(unreadable) records have an unknown format: the live and dead bytes are estimates\n"
                FileHandle.standardError.write(Data(warning.utf8))
            }
            var actions: [ShardAction] = []
            shard.replayed(readBundle: bodies.body, into: &actions)
            for segment in inspection.segments.indices { inspection.segments[segment].deadBytes = 0 }
            for case .freed(let segment, let bytes) in actions { inspection.release(segment: segment, bytes: bytes) }
            if people.count == 2 {
                let conversation = ConversationBytes(of: people[0], people[1], records.found(by: shard))
                if json { try printJSON(conversation) } else { print(conversation.text) }
            } else if json {
                try printJSON(inspection)
            } else {
                print(inspection.table { ReplicaRecord.Kind(rawValue: $0).map { "\($0)" } ?? "kind \($0)" })
            }
            guard inspection.isWhole else { throw ExitCode.failure }
        }

        private func people() throws -> [Address] {
            guard between.isEmpty || between.count == 2 else {
                throw ValidationError("--between needs two names, for example: --between alice bob")
            }
            return try between.map { name in
                guard let address = Address(name), address.kind == .user else {
                    throw ValidationError("“\(name)” is not a user name")
                }
                return address
            }
        }
    }
}
