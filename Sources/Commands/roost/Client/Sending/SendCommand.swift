import ArgumentParser
import Foundation
import RoostClient
import RoostConnection
import RoostTyping

struct SendCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "send", abstract: "Send an end-to-end encrypted message from a script.",
        discussion: """
            The first call logs in. Later ones remember the user and the nodes:

              ROOST_PASSWORD=… roost send bob "hello" --user robot --register
              roost send bob "backup done"
              df -h | roost send bob
              roost send bob --file report.pdf
              roost send bob -- "$text"      # it may begin with a dash
              roost send --group ops "deploy?" --print-id
              roost send bob --reply 12 "yes"
              roost send bob --react 12 👍

            The command copies the text and the files, waits until they are on the disks of the nodes, and prints only \
            warnings. Any number can run at once, also beside `roost chat` or `roost listen` of the same user.

            Exit codes:
              0   sent
              1   failed, and it will not go out later; the reason is on
                  standard error
              64  wrong usage
              75  not sent in time, or too late to take back after a failure.
                  Do not repeat the message: this device keeps it,
                  and it goes out with the next roost send, listen or chat.
                  If it fails then, that command says so once
            """)

    @Argument(help: "A user as NAME or @NAME, or the id of a group as /groups shows it in the chat.")
    var recipient: String

    @Argument(help: "The message, or - to read it from standard input. (default: -, unless there is a --file)")
    var text: String?

    @Option(help: "A file to send. Repeat the option for more.", completion: .file())
    var file: [String] = []

    @Flag(help: "The recipient is the name of one of your groups.")
    var group: Bool = false

    @Option(help: ArgumentHelp("Answer the message with this id, as roost listen prints it.", valueName: "id"))
    var reply: Int64?

    @Option(help: ArgumentHelp("Send the text as a reaction to this message. An empty one ends it.", valueName: "id"))
    var react: Int64?

    @Flag(help: "Print the id of each message once it is sent, a line for each.")
    var printId: Bool = false

    @Flag(help: "Remove the place, the time and the camera from photos and videos. Refuse those that would keep them.")
    var stripMetadata = false

    @Flag(help: "Send files byte for byte, as by default, but without a warning if one may tell a place.")
    var keepMetadata: Bool = false

    @Option(help: "Seconds to wait until everything is sent.")
    var timeout: UInt32 = 30

    @Option(help: ClientOptions.userHelp)
    var user: String?

    @OptionGroup var options: ClientOptions

    /// `EX_TEMPFAIL` of sysexits.h.
    private static let queued = ExitCode(75)

    func run() async throws {
        let paths = SendInput.paths(file)
        guard !stripMetadata || !keepMetadata else {
            throw ValidationError("choose --strip-metadata or --keep-metadata")
        }
        guard react == nil || reply == nil && file.isEmpty && !printId else {
            throw ValidationError("a reaction is no message: leave out --reply, --file and --print-id")
        }
        let text = try message()
        guard reply == nil || text != nil else { throw ValidationError("only a text can be a reply: add one") }
        try await ChatFailure.escaping {
            if !stripMetadata, !keepMetadata { MetadataDefault.warn(of: paths) }
            let isGroupName: Bool = group && !recipient.hasPrefix("~")
            var batch: Batch = try Batch(
                to: isGroupName ? recipient : Typed.nameOrText(recipient), isGroupName: isGroupName, text: text,
                files: paths.map(\.shown), removesMetadata: stripMetadata)
            batch.link = react.map { .reaction(to: $0) } ?? reply.map { .reply(to: $0) }
            let directory = try await options.directory(of: user)
            let (entry, lock) = try keep(batch, files: paths.map(\.bytes), in: directory)
            defer { lock.release() }
            let attempt = SendAttempt(
                entry: entry, lock: lock, recipient: batch.recipient, directory: directory, options: options,
                deadline: .now + .seconds(timeout))
            switch try await attempt.run() {
            case .ended(let end):
                if let failure = end.failure { throw ChatFailure(failure) }
                guard printId else { break }
                if end.messages == nil { Output.warning("it is sent, but an older roost has not told its id") }
                for id in end.messages ?? [] { Output.line("\(id)") }
            case .kept(let reason):
                Output.warning("not sent within \(timeout) s: \(reason)")
                Output.warning("This device keeps the message. It goes out with the next roost send, listen or chat.")
                throw SendCommand.queued
            case .stranded(let reason):
                Output.warning("not sent yet: \(reason)")
                Output.warning(
                    "This device keeps the message, and it may have arrived. Do not repeat it: when the device works "
                        + "again, roost send, listen or chat sends it or says that it has failed.")
                throw SendCommand.queued
            }
        }
    }

    private func keep(
        _ batch: Batch, files: [[UInt8]], in directory: DeviceDirectory
    ) throws -> (entry: SpoolEntry, lock: FileLock) {
        do {
            return try Spool(in: directory.url).add(batch, files: files, isForPerson: recipient.hasPrefix("@"))
        } catch let error where error is TransferFailure || error is ChatFailure || error is Spool.Full {
            throw ChatFailure("\(error): nothing was sent")
        } catch {
            throw ChatFailure(
                "cannot write in \(directory.url.path), so nothing was sent: \(error.localizedDescription)")
        }
    }

    private func message() throws -> String? {
        if text == nil, !file.isEmpty { return nil }
        if text == nil, isatty(STDIN_FILENO) == 1 { throw ValidationError("give a text or a --file to send") }
        let argument = text ?? "-"
        let message = argument == "-" ? try SendInput.standardInput() : try SendInput.text(ofArgument: argument)
        guard !message.isEmpty || react != nil && text == "" else {
            throw ChatFailure("the message is empty: nothing was sent")
        }
        return message
    }
}

extension URL {
    /// A path as a user types it: relative, or with `~`.
    init(userPath: String) {
        self = URL(fileURLWithPath: (userPath as NSString).expandingTildeInPath).standardizedFileURL.absoluteURL
    }
}
