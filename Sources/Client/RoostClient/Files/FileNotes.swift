import RoostConnection
import RoostCore
import RoostEncryption
import RoostFiles

/// Takes the control messages about files.
enum FileNotes {
    static func take(_ content: Content, _ place: Incoming.Place, of client: isolated RoostClient, in step: Step) throws
    {
        switch content {
        case .wantedFiles(let wishes): try FileSupplier.take(wishes, place, of: client, in: step)
        case .suppliedFiles(let ids): try FileWishes.take(supplied: ids, place, of: client, in: step)
        // What this account writes to somebody else is not for its devices.
        case _ where place.to.text != step.history.user: break
        case .transfer(let id, let head):
            try HistoryIntake.take(id, head: head, from: place.key.device, of: client, in: step)
        case .transferStopped(let id): try HistoryIntake.stop(id, from: place.key.device, in: step.history)
        case .transferReport(let report): try HistoryHandover.take(report, from: place.key.device, of: client, in: step)
        case .fileRequest(let id): try answer(id, by: place.from, of: client, in: step)
        case .fileAnswer(let id, let isThere):
            try client.exchangeFiles(in: step) { $0.answered(id, by: place.from.text, isThere: isThere) }
            if !isThere { try FileSenders.tell(missed: id, by: place.from, of: client, in: step) }
        default: break
        }
    }

    /// Only the device that has sent a file can say that it is lost. The author's others answer if they have a copy.
    private static func answer(_ id: FileID, by reader: UserName, of client: isolated RoostClient, in step: Step) throws
    {
        let history: History = step.history
        let hasCopy: Bool = FileKeeper.shelf(of: client).has(id)
        let messages: [RoostClient.Message] = try history.messages(withFile: id).filter { message in
            guard !message.isFromThisDevice else { return true }
            // Without its place in a group, the nodes cannot tell who has got it.
            return try hasCopy && message.isOwn
                && (!message.conversation.hasPrefix("~") || history.position(of: message.id) != nil)
        }
        guard let first = messages.first else { return }
        let upload: FileUpload? = try FileSources.upload(of: first.id, hasCopy: hasCopy, in: history)
        let lifetime: UInt32 = try history.lifetime(of: id)
        for message in messages {
            let request: FileRequest = FileRequest(
                by: reader.text, for: id, of: message.id, upload: upload, lifetimeSeconds: lifetime)
            try client.exchangeFiles(in: step) {
                $0.requested(request, sentBy: message.author, to: message.conversation)
            }
        }
    }
}
