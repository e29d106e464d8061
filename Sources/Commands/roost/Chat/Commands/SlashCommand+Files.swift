import Foundation
import RoostClient

extension SlashCommand {
    static var files: [SlashCommand] {
        [
            SlashCommand("/send FILE", "send a file") { chat, arguments in
                let upload = try await chat.client.sendFile(at: arguments.path(), to: chat.currentConversation())
                chat.note("sending \(upload.name)")
            },
            SlashCommand("/save N [PATH]", "save the file with this number") { chat, arguments in
                let number: Int64 = try arguments.number()
                try await chat.client.saveFile(
                    of: number, to: arguments.isEmpty ? URL(userPath: ".") : arguments.path())
            },
            SlashCommand("/voice FILE", "send a 16-bit WAV file as a voice message") { chat, arguments in
                let upload = try await chat.client.sendVoice(at: arguments.path(), to: chat.currentConversation())
                chat.note("sending \(upload.name)")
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
