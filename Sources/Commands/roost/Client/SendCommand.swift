import ArgumentParser
import Foundation
import RoostClient
import RoostCore

struct SendCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "send", abstract: "Send an end-to-end encrypted message from a script.",
        discussion: """
            The first call logs in. Later ones remember the user and the nodes:

              ROOST_PASSWORD=… roost send bob "hello" --user robot --register
              roost send bob "backup done"
              df -h | roost send bob
              roost send bob --file report.pdf

            The command waits until the message is on the disks of the nodes, and prints only warnings. It also works \
            while `roost chat` or `roost listen` of the same user is running.

            Exit codes:
              0   sent
              1   failed; the reason is on standard error
              64  wrong usage
              75  not sent in time. Do not repeat the message: this device keeps it,
                  and it goes out with the next roost send, listen or chat
            """)

    @Argument(help: "A user, or the id of a group as /groups shows it in the chat.")
    var recipient: String

    @Argument(help: "The message, or - to read it from standard input. (default: -, unless there is a --file)")
    var text: String?

    @Option(help: "A file to send. Repeat the option for more.", completion: .file())
    var file: [String] = []

    @Option(help: "Seconds to wait until everything is sent.")
    var timeout: UInt32 = 30

    @Option(help: ClientOptions.userHelp)
    var user: String?

    @OptionGroup var options: ClientOptions

    /// `EX_TEMPFAIL` of sysexits.h.
    private static let queued = ExitCode(75)

    func run() async throws {
        let files = file.map { URL(userPath: $0) }
        for file in files where !FileManager.default.isReadableFile(atPath: file.path) {
            throw ChatFailure("cannot read \(file.path): nothing was sent")
        }
        let request = SendRequest(recipient: recipient, text: try message(), files: files, timeout: .seconds(timeout))
        try await ChatFailure.escaping {
            switch try await perform(request) {
            case .sent: break
            case .failed(let reason): throw ChatFailure(reason)
            case .queued(let reason):
                Output.warning("not sent within \(timeout) s: \(reason)")
                Output.warning("This device keeps the message. It goes out with the next roost send, listen or chat.")
                throw SendCommand.queued
            }
        }
    }

    private func perform(_ request: SendRequest) async throws -> SendRequest.Outcome {
        let directory = try await options.directory(of: user)
        let deadline = ContinuousClock.now + request.timeout
        var request = request
        repeat {
            if let client = try await options.openIfFree(directory) {
                return try await client.closing {
                    let outcome = await request.perform(with: client)
                    // Nobody else would tell of a new identity or a new device.
                    for notice in try await client.notices() { Output.warning("\(notice) (see roost chat)") }
                    return outcome
                }
            }
            if let outcome = try await SendSocket(in: directory).forward(request) { return outcome }
            try await Task.sleep(for: .milliseconds(50))
            request.timeout = deadline - .now
        } while request.timeout > .zero
        return .failed(reason: "another roost send of \(directory.user) is still running: nothing was sent")
    }

    private func message() throws -> String? {
        if text == nil, !file.isEmpty { return nil }
        if text == nil, isatty(STDIN_FILENO) == 1 { throw ValidationError("give a text or a --file to send") }
        var message = text ?? "-"
        if message == "-" {
            let input = try FileHandle.standardInput.read(upToCount: Limits.bodyBytesMax + 1) ?? Data()
            guard input.count <= Limits.bodyBytesMax else {
                throw ChatFailure("the input is too long for a message: send it with --file")
            }
            message = String(decoding: input, as: UTF8.self)
            while message.last?.isNewline == true { message.removeLast() }
        }
        guard !message.isEmpty else { throw ChatFailure("the message is empty: nothing was sent") }
        return message
    }
}

extension URL {
    /// A path as a user types it: relative, or with `~`.
    init(userPath: String) {
        self = URL(fileURLWithPath: (userPath as NSString).expandingTildeInPath).standardizedFileURL.absoluteURL
    }
}
