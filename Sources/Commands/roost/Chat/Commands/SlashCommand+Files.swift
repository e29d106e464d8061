import Foundation
import RoostClient
import RoostConnection

extension SlashCommand {
    static var files: [SlashCommand] {
        [
            SlashCommand("/send FILE", "send a file; a photo goes without place, time and camera") { chat, arguments in
                let (file, conversation) = (try arguments.path(), try chat.currentConversation())
                try await chat.withoutMetadata(file) { isRemoved in
                    let upload = try await chat.client.sendFile(at: file, to: conversation, removingMetadata: isRemoved)
                    chat.note("sending \(upload.name)")
                }
            },
            SlashCommand("/send-original FILE", "send a photo with all its metadata") { chat, arguments in
                let upload = try await chat.client.sendFile(at: arguments.path(), to: chat.currentConversation())
                chat.note("sending \(upload.name)")
            },
            SlashCommand("/save N [PATH]", "save the file with this number") { chat, arguments in
                let number: Int64 = try arguments.number()
                if arguments.isEmpty || arguments.rest?.hasSuffix("/") == true {
                    try await chat.client.saveFile(
                        of: number, inFolder: arguments.isEmpty ? URL(userPath: ".") : arguments.path())
                } else {
                    try await chat.client.saveFile(of: number, to: arguments.path())
                }
            },
            SlashCommand("/voice FILE", "send a 16-bit WAV file as a voice message") { chat, arguments in
                let (file, conversation) = (try arguments.path(), try chat.currentConversation())
                try await chat.withoutMetadata(file) { isRemoved in
                    let upload = try await chat.client.sendVoice(
                        at: file, to: conversation, removingMetadata: isRemoved)
                    chat.note("sending \(upload.name)")
                }
            },
            SlashCommand("/pause", "stop sending and saving files") { chat, _ in
                await chat.client.pauseTransfers()
                chat.note("transfers are paused: /resume continues them")
            },
            SlashCommand("/resume", "continue sending and saving files") { chat, _ in
                await chat.client.resumeTransfers()
            },
            SlashCommand("/cancel", "give up all transfers") { chat, _ in
                for transfer in try await chat.client.pendingTransfers().reversed() {
                    try await chat.client.cancel(transfer)
                }
                chat.note("all transfers are cancelled")
            },
        ]
    }
}

extension ChatSession {
    /// Runs `send` with true. If the metadata of the file cannot be removed, it warns, and runs it with false.
    func withoutMetadata(_ file: URL, _ send: @escaping @MainActor (Bool) async throws -> Void) async throws {
        if try RoostClient.canRemoveMetadata(of: file) { return try await send(true) }
        try await confirm(
            "\(file.lastPathComponent) goes with its metadata, which may tell the place, the time and the camera: "
                + "\(FileCopy.cleanableFormats)."
        ) { try await send(false) }
    }
}
