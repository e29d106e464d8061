import RoostCore
import RoostFiles

/// Files that the nodes no longer have: readers ask the sender's device, which uploads them again.
///
/// Requests come from anybody who may write to this user. An id is no secret, so knowing it gives no right to a file.
extension FileExchange {
    /// Requests of others that can be open at once. Further ones are ignored; people can ask again.
    public static let requestsMax = 32

    /// Handles what a message says about files. Returns the number of the file that it names. `isCopy` means that
    /// another device of this user has sent it.
    public mutating func received(
        _ payload: MessageBody.Payload, by author: Address, isCopy: Bool, into actions: inout [Action]
    ) -> Int? {
        switch payload {
        case .file(let reference): return add(reference, from: author.text)
        case .fileRequest(let id): if !isCopy { requested(id, by: author, into: &actions) }
        case .fileAnswer(let id, let isThere): if !isCopy { answered(id, by: author, isThere, into: &actions) }
        case .unknown: break
        }
        return nil
    }

    // MARK: The sender's side

    /// A message of this device, which names this file, has its place in the order of its group.
    public mutating func placed(_ id: FileID, at place: String, into actions: inout [Action]) {
        for index in shared.indices where shared[index].reference.id == id && shared[index].sending != nil {
            shared[index].sending?.place = place
            // Somebody may have asked before this device saw its own message again.
            if questions.contains(where: { $0.file == shared[index].number }) {
                actions.append(.findReaders(ofMessage: place))
            }
        }
    }

    /// The people in the group who got a message there. `nil` if no node could be asked.
    public mutating func found(_ readers: [String]?, ofMessage place: String, into actions: inout [Action]) {
        guard let readers else { return }
        let asked = questions.filter { self.place(ofFile: $0.file) == place }
        questions.removeAll { asked.contains($0) }
        for question in asked where readers.contains(question.reader) {
            if let index = index(of: question.file) { sendAgain(shared[index], to: question.reader, into: &actions) }
        }
    }

    /// Asks the nodes about everybody whose right to a file is not known yet.
    func findReaders(into actions: inout [Action]) {
        for place in Set(questions.compactMap { place(ofFile: $0.file) }).sorted() {
            actions.append(.findReaders(ofMessage: place))
        }
    }

    private mutating func requested(_ id: FileID, by reader: Address, into actions: inout [Action]) {
        // Only the device that has sent the file can upload it again. The user's other devices stay silent.
        guard let file = shared.last(where: { $0.reference.id == id && $0.sending != nil }), let sending = file.sending,
            !isAnswering(file, to: reader.text),
            questions.count + (outgoing + postponed).count(where: { $0.purpose == .answer }) < FileExchange.requestsMax
        else { return }
        // The user's own devices have got every message.
        if reader.text == file.author || reader.text == sending.conversation {
            return sendAgain(file, to: reader.text, into: &actions)
        }
        guard Address(sending.conversation)?.isGroup == true else { return }
        questions.append(Question(reader: reader.text, file: file.number))
        if let place = sending.place { actions.append(.findReaders(ofMessage: place)) }
    }

    private func isAnswering(_ file: NumberedFile, to reader: String) -> Bool {
        questions.contains(Question(reader: reader, file: file.number))
            || (outgoing + postponed).contains {
                $0.purpose == .answer && $0.to == reader && $0.upload?.reference.id == file.reference.id
            }
    }

    private mutating func sendAgain(_ file: NumberedFile, to reader: String, into actions: inout [Action]) {
        guard let upload = file.sending?.upload else { return }
        let again = OutgoingFile(path: upload.path, to: reader, purpose: .answer, days: nil, upload: upload)
        outgoing.append(again)
        actions.append(.tell(.sendingAgain(again)))
    }

    private func place(ofFile number: Int) -> String? {
        index(of: number).flatMap { shared[$0].sending?.place }
    }

    // MARK: The reader's side

    /// A file is saved.
    public mutating func loaded(_ number: Int, as path: String, into actions: inout [Action]) {
        guard let index = index(of: number) else { return }
        shared[index].wish = nil
        actions.append(.tell(.saved(shared[index], path: path)))
    }

    /// A file was not loaded. If the nodes no longer have it, its sender is asked.
    public mutating func loadFailed(_ number: Int, _ failure: TransferFailure, into actions: inout [Action]) {
        guard !failure.canContinue, let index = index(of: number), let wish = shared[index].wish else { return }
        // After an answer of the sender this device does not ask again, or the two could go on for ever.
        guard failure == .gone, case .load(let place) = wish, shared[index].sending == nil,
            let author = Address(shared[index].author)
        else {
            shared[index].wish = nil
            return actions.append(.tell(.notSaved(shared[index], failure)))
        }
        shared[index].wish = .waitForSender(place)
        actions.append(.request(shared[index].reference, from: author))
        actions.append(.tell(.asked(shared[index])))
    }

    /// The sender of a file has uploaded it again, or no longer has it.
    private mutating func answered(
        _ id: FileID, by author: Address, _ isThere: Bool, into actions: inout [Action]
    ) {
        for index in shared.indices where shared[index].reference.id == id && shared[index].author == author.text {
            guard case .waitForSender(let place) = shared[index].wish else { continue }
            shared[index].wish = isThere ? .loadAgain(place) : nil
            if !isThere { actions.append(.tell(.lost(shared[index]))) }
        }
    }
}
