import RoostFiles

/// Files that the nodes no longer have: readers ask the sender's device, which uploads them again.
///
/// Requests come from anybody who may write to this user. An id is no secret, so knowing it gives no right to a file.
extension FileExchange {
    /// Requests of others that can be open at once. Further ones are ignored; people can ask again.
    public static let requestsMax = 32

    // MARK: The sender's side

    /// Somebody asks for a file that `user` has sent from this device to a conversation.
    public mutating func requested(_ request: FileRequest, sentBy user: String, to conversation: String) -> [Action] {
        let open = questions.count + outgoing.count { $0.answeredMessage != nil }
        guard open < FileExchange.requestsMax, !questions.contains(request) else { return [] }
        // The user's own devices have got every message.
        if request.reader == user || request.reader == conversation { return sendAgain(request) }
        guard conversation.hasPrefix("~") else { return [] }
        questions.append(request)
        return [.findReaders(ofMessage: request.message)]
    }

    /// The people in the group who got a message there.
    public mutating func found(_ readers: [String], ofMessage message: Int64) -> [Action] {
        let granted = questions.filter { $0.message == message && readers.contains($0.reader) }
        questions.removeAll { $0.message == message }
        return granted.flatMap { sendAgain($0) }
    }

    private mutating func sendAgain(_ request: FileRequest) -> [Action] {
        guard let upload = request.upload else { return [.answer(request.file, to: request.reader, isThere: false)] }
        let answers = outgoing.filter { $0.answeredMessage != nil && $0.to == request.reader }
        if answers.contains(where: { $0.upload?.reference.id == request.file }) { return [] }
        let again = add(upload.path, to: request.reader, .answer(message: request.message), days: request.days, upload)
        return [.tell(.sendingAgain(again))]
    }

    /// A reader has given up on a file of this account, because the device that had sent it is gone.
    public mutating func missed(_ file: SharedFile, of message: Int64, by reader: String) -> [Action] {
        let lost: OutgoingFile = add("", to: reader, .answer(message: message), days: nil, FileUpload(of: file))
        cancelUpload(lost.number)
        let reason: String = "the servers no longer have it, and the device that sent it is gone. Send it again"
        return [.tell(.notSent(lost, .local(path: lost.name, reason: reason)))]
    }

    // MARK: The reader's side

    /// A download has ended. If the nodes no longer have the file, its sender is asked.
    public mutating func downloadEnded(of message: Int64, _ result: Result<String, TransferFailure>) -> [Action] {
        guard let index = wanted.firstIndex(where: { $0.message == message }) else { return [] }
        switch result {
        case .success(let path): return [.tell(.saved(wanted.remove(at: index), path: path))]
        case .failure(let failure) where failure.canContinue: return []
        case .failure(.gone) where wanted[index].mayAsk:
            wanted[index].mayAsk = false
            wanted[index].isWaitingForSender = true
            return [.request(wanted[index])]
        case .failure(.gone) where wanted[index].isSenderGone == true:
            // The author's other devices tell their person.
            let file: WantedFile = wanted.remove(at: index)
            return [.tell(.notSaved(file, .gone)), .answer(file.file.id, to: file.author, isThere: false)]
        case .failure(let failure): return [.tell(.notSaved(wanted.remove(at: index), failure))]
        }
    }

    /// The device that has sent the file of a message is gone. It may have uploaded it first, so one more try follows.
    public mutating func senderGone(of message: Int64) {
        guard let index = wanted.firstIndex(where: { $0.message == message && $0.isWaitingForSender }) else { return }
        (wanted[index].isWaitingForSender, wanted[index].isSenderGone) = (false, true)
    }

    /// Another device has uploaded a file again.
    package mutating func supplied(_ id: FileID) {
        for index in wanted.indices where wanted[index].file.id == id { wanted[index].isWaitingForSender = false }
    }

    /// The sender of a file has uploaded it again, or no longer has it.
    public mutating func answered(_ id: FileID, by author: String, isThere: Bool) -> [Action] {
        func isMeant(_ file: WantedFile) -> Bool {
            file.isWaitingForSender && file.file.id == id && file.author == author
        }
        for index in wanted.indices where isThere && isMeant(wanted[index]) { wanted[index].isWaitingForSender = false }
        defer { wanted.removeAll(where: isMeant) }
        return wanted.filter(isMeant).map { .tell(.lost($0)) }
    }
}
