import ArgumentParser
import Foundation
import RoostClient

struct ListenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "listen", abstract: "Print the messages that arrive, for scripts.",
        discussion: """
            Prints all unread messages, then each new one, a line for each. A message counts as read once it is \
            printed. After a crash, the last one may be printed again, with the same id. The command reconnects by \
            itself, and writes warnings to standard error. A bot that answers:

              roost listen --json |
                jq --unbuffered -r 'select(.event == "message" and .text == "ping")
                                    | .conversation' |
                while read -r to; do roost send -- "$to" pong; done

            Fields of --json:
              event         message; changed, after an edit, a deletion or a reaction;
                            saved, when a file is in the folder of --save;
                            notSaved, when that has failed;
                            notDelivered, when an own message or file is lost;
                            earlier, for a change of a group or a lifetime
                            that another command has fetched;
                            missed, for a message that never came here;
                            newIdentity, when somebody has new keys;
                            devicesReplaced, when the server has gone back, and
                            shows other devices of somebody;
                            memberReturned and memberMissing, when a restore
                            of the server has changed a group;
                            groupRestored, when it may have done so;
                            readerLeft, when former members of a group may
                            lack own messages;
                            groupGone, when the server has lost a group whose
                            members may lack own messages;
                            notSentAgain, when devices that were away may
                            lack own messages after a restore;
                            blocked, when a block on another device has
                            dropped what may have waited for this one;
                            changeLost, beside notDelivered, for an own edit,
                            deletion, reaction or vote
              id            the number of the message on this device
              from          the author
              conversation  where to answer: a user, or the id of a group
              time          when it was sent, in ISO 8601
              type          text, file, deleted or info
              text          the text, the name of the file, or a description
            Where they apply: replyTo, edited, reactions, size, mediaType, path, reason, loss, readers, missed. \
            --count counts only the event "message".

            A file that could not be saved is tried again after the next one that could, and at the next start with \
            --save. With --count, the exit code is 1 if a file is not saved.
            """)

    @Flag(help: "Print one JSON object for each line.")
    var json = false

    @Flag(help: "Also print the notes that your other devices write to your own account.")
    var notes: Bool = false

    @Option(help: "Exit after this many messages.")
    var count: UInt32?

    @Option(help: "Save the files that arrive in this folder.", completion: .directory)
    var save: String?

    @Option(help: ClientOptions.userHelp)
    var user: String?

    @OptionGroup var options: ClientOptions

    func run() async throws {
        let folder = save.map { URL(userPath: $0) }
        if let folder { try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true) }
        try await ChatFailure.escaping {
            try await options.serve(user, needsKeys: true) { client, name in
                let left = count.map(Int.init) ?? .max
                try await ListenerUpdates.keep(on: client)
                var listener = Listener(client: client, isJSON: json, showsNotes: notes, messagesLeft: left)
                if let folder { listener.inbox = try await Inbox(client, folder: folder) }
                let report = FailureReport(client) { [json] failure in
                    Output.warning(failure.description)
                    guard json else { return }
                    var message: RoostClient.Message?
                    if let id = failure.message { message = try await client.message(id) }
                    try MessageJSON(failure, of: message, by: name).print()
                }
                try await report.during { try await ScriptWarnings(client: client).during { try await listener.run() } }
                if let failed = listener.inbox?.failed.count, failed > 0 {
                    throw ChatFailure("files that were not saved: \(failed)")
                }
            }
        }
    }
}
