import RoostFiles

/// The files that a device has yet to send or to save.
///
/// Nodes delete a file after some time. Its reader then asks the sender's device in a message, and that one uploads the
/// file again, but only for people who got it.
///
/// Pure. The shell runs the transfers, and stores this value in one transaction with the messages that the actions
/// send. So requests and unfinished transfers continue after a restart.
public struct FileExchange: Codable, Equatable, Sendable {
    private var lastNumber = 0
    /// Files to upload, in the order in which they were chosen.
    public internal(set) var outgoing: [OutgoingFile] = []
    /// Files to save.
    public internal(set) var wanted: [WantedFile] = []
    /// Requests for files that went to a group. Only the nodes know who was in the group at that time.
    var questions: [FileRequest] = []

    /// How many uploads can wait, and how many downloads.
    public static let waitingMax = 256

    /// The files of a new device.
    public init() {}

    // MARK: What the user wants

    /// Sends a file. When the nodes have it, a message to `conversation` names it. Returns `nil` if too many wait.
    package mutating func send(
        _ path: String, copy: OutgoingFile.Copy? = nil, as purpose: OutgoingFile.Purpose, to conversation: String,
        lifetimeSeconds: UInt32
    ) -> OutgoingFile? {
        guard outgoing.count < FileExchange.waitingMax else { return nil }
        _ = add(path, to: conversation, purpose, days: FileExchange.days(forLifetime: lifetimeSeconds), nil)
        outgoing[outgoing.count - 1].copy = copy
        return outgoing.last
    }

    /// Uploads the file of a forwarded message, so that it does not end with the original. Returns false if too many
    /// wait.
    package mutating func hold(
        _ file: SharedFile, of message: Int64, in conversation: String, lifetimeSeconds: UInt32
    ) -> Bool {
        guard outgoing.count < FileExchange.waitingMax else { return false }
        let days = FileExchange.days(forLifetime: lifetimeSeconds)
        _ = add("", to: conversation, .hold(message: message), days: days, FileUpload(of: file))
        return true
    }

    /// A message waits for at most its lifetime, and is then shown for as long.
    static func days(forLifetime seconds: UInt32) -> Int? { seconds == 0 ? nil : Int(seconds) * 2 / 86_400 + 1 }

    /// Saves a file. Returns false if too many wait.
    public mutating func save(_ file: WantedFile) -> Bool {
        cancelDownload(of: file.message)
        guard wanted.count < FileExchange.waitingMax else { return false }
        wanted.append(file)
        return true
    }

    /// Gives up an upload.
    public mutating func cancelUpload(_ number: Int) {
        outgoing.removeAll { $0.number == number }
    }

    /// Gives up a download.
    public mutating func cancelDownload(of message: Int64) {
        wanted.removeAll { $0.message == message }
    }

    /// Forgets the files of messages that are gone. Their keys must not stay on the disk.
    public mutating func forget(_ messages: Set<Int64>) {
        wanted.removeAll { messages.contains($0.message) }
        questions.removeAll { messages.contains($0.message) }
        outgoing.removeAll { $0.repeatedMessage.map(messages.contains) == true }
    }

    // MARK: Uploads

    /// The device is connected: what waited for that continues.
    public mutating func connected() -> [Action] {
        for index in outgoing.indices { outgoing[index].isPostponed = false }
        return Set(questions.map(\.message)).sorted().map { .findReaders(ofMessage: $0) }
    }

    /// An upload has a key, and perhaps a path on the nodes.
    public mutating func uploading(_ number: Int, _ upload: FileUpload) {
        if let index = outgoing.firstIndex(where: { $0.number == number }) { outgoing[index].upload = upload }
    }

    /// An upload has ended. Without a failure, the nodes have stored the file. A file that `isKept`, or that a message
    /// names already, waits until they have room.
    public mutating func uploadEnded(_ number: Int, failure: TransferFailure?, isKept: Bool = false) -> [Action] {
        guard failure?.canContinue != true, let index = outgoing.firstIndex(where: { $0.number == number }) else {
            return []
        }
        var file = outgoing.remove(at: index)
        if let failure, failure.isAboutSpace, isKept || file.repeatedMessage != nil {
            file.isPostponed = true
            outgoing.append(file)
            return [.tell(.notSent(file, failure))]
        }
        if failure == nil, file.forwardedMessage != nil { return held(file) }
        guard let message = file.answeredMessage, let id = file.upload?.reference.id else {
            if let failure { return [.tell(.notSent(file, failure))] }
            return file.upload.map { [.name(file, $0)] } ?? []
        }
        let notice: Notice = if let failure { .notSent(file, failure) } else { .sentAgain(file, message: message) }
        return [.tell(notice), .answer(id, to: file.to, isThere: failure == nil)]
    }

    /// One upload serves all messages that have forwarded the file meanwhile.
    private mutating func held(_ file: OutgoingFile) -> [Action] {
        func isServed(_ other: OutgoingFile) -> Bool {
            other.forwardedMessage != nil && other.days == file.days
                && other.upload?.reference.id == file.upload?.reference.id
        }
        let served = [file] + outgoing.filter(isServed)
        outgoing.removeAll(where: isServed)
        return served.compactMap { file in file.forwardedMessage.map { Action.tell(.sentAgain(file, message: $0)) } }
    }

    mutating func add(
        _ path: String, to: String, _ purpose: OutgoingFile.Purpose, days: Int?, _ upload: FileUpload?
    ) -> OutgoingFile {
        lastNumber += 1
        let file = OutgoingFile(number: lastNumber, path: path, to: to, purpose: purpose, days: days, upload: upload)
        outgoing.append(file)
        return file
    }
}

extension TransferFailure {
    /// Whether the same transfer can continue later.
    package var canContinue: Bool {
        switch self {
        case .paused, .interrupted: true
        case .local, .exists, .notAFile, .notARecording, .descriptionTooLong, .tooLarge, .changed, .busy, .gone,
            .refused, .damaged:
            false
        }
    }

    /// Whether the nodes may take the same file on another day.
    fileprivate var isAboutSpace: Bool {
        guard case .refused(let code, _) = self else { return false }
        return ["MEDIA_QUOTA", "MEDIA_FULL", "TOO_MANY_UPLOADS"].contains(code)
    }
}
