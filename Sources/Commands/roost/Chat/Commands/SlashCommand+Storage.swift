import Foundation
import RoostClient
import RoostCore
import RoostOperator

extension SlashCommand {
    static var storage: [SlashCommand] {
        [
            SlashCommand("/storage [SIZE]", "show the copies of files; set their room, such as 8G") { chat, arguments in
                let kept: KeptFiles = KeptFiles(of: chat.client)
                if let size = arguments.keyword {
                    // The parser takes words for no limit as 0.
                    guard size.first?.isNumber == true else { throw arguments.misuse }
                    try await kept.setBudget(Int(try ByteCount.parse(size)))
                }
                let usage: KeptFiles.Usage = try await kept.usage()
                chat.note("copies on this device: \(usage.total.words) of \(ByteCount.text(usage.budget))")
                for (id, share) in usage.conversations.sorted(by: {
                    ($0.value.bytes, $0.key) > ($1.value.bytes, $1.key)
                }) {
                    chat.note("  \(try await chat.client.conversation(id).title): \(share.words)")
                }
                if usage.unkept > 0 { chat.note("files without a copy so far: \(usage.unkept)") }
                if usage.expired > 0 { chat.note("files that are neither here nor on the servers: \(usage.expired)") }
            },
            SlashCommand("/free", "delete the copies of this conversation's files") { chat, _ in
                let (kept, id): (KeptFiles, String) = (KeptFiles(of: chat.client), try chat.currentConversation())
                guard let share = try await kept.usage().conversations[id] else {
                    throw ChatFailure("this device has no copy of this conversation's files")
                }
                try await chat.confirm("This deletes \(share.words). \(KeptFiles.lastCopies)") {
                    try await kept.free(id)
                    chat.note("the copies are deleted, and the messages stay")
                }
            },
            SlashCommand("/export FOLDER", "write this conversation and its files to a new folder") { chat, arguments in
                let folder: URL = try arguments.path()
                let done: ChatExport = try await ChatExport.write(
                    chat.currentConversation(), of: chat.client, to: folder)
                chat.note(
                    "\(folder.path) has \(done.messages) lines and \(done.files) of \(done.files + done.lacking) files. "
                        + "It is not encrypted, and has no disappearing messages.")
                guard done.lacking > 0 else { return }
                chat.note(
                    done.wasOffline
                        ? "The servers have not answered: export it again later to get the other files."
                        : "The other files are neither here nor on the servers. /save N asks other devices for one.")
            },
        ]
    }
}
