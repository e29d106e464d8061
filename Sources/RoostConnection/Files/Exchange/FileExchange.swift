import RoostCore
import RoostFiles

/// The files in a device's conversations: those that messages name, and those that wait to be sent.
///
/// Nodes delete a file after some time. Its reader then asks the sender's device in a message, and that one uploads the
/// file again, but only for people who got it.
///
/// Pure. The shell runs the transfers, carries out the ``Action``s in order, and stores this value together with the
/// `ClientSession.State`. So requests and unfinished transfers continue after a restart.
public struct FileExchange: Codable, Equatable, Sendable {
    /// Somebody who asks for a file that went to a group. Only the nodes know who was in the group at that time.
    struct Question: Codable, Equatable, Sendable {
        let reader: String
        /// The number of the file.
        let file: Int
    }

    private let user: String
    private var nextNumber = 1
    /// The files that messages name, oldest first.
    public internal(set) var shared: [NumberedFile] = []
    /// Files to upload. If an upload is running, it is that of the first one.
    public internal(set) var outgoing: [OutgoingFile] = []
    /// Files that the nodes refuse now, because of a quota or a full disk. The next connection tries again.
    var postponed: [OutgoingFile] = []
    var questions: [Question] = []

    /// How many files are remembered. Older ones can neither be saved nor sent again.
    public static let sharedMax = 500

    /// The files of a new device of this user.
    public init(user: String) {
        self.user = user
    }

    // MARK: What the user wants

    /// Sends a file. When the nodes have it, a message to `conversation` names it.
    public mutating func send(
        _ path: String, isVoice: Bool = false, to conversation: Address, lifetimeSeconds: UInt32
    ) -> OutgoingFile {
        // A message waits for at most its lifetime, and is then shown for as long.
        let days = lifetimeSeconds == 0 ? nil : Int(lifetimeSeconds) * 2 / 86_400 + 1
        let file = OutgoingFile(
            path: path, to: conversation.text, purpose: isVoice ? .voiceMessage : .message, days: days)
        outgoing.append(file)
        return file
    }

    /// Saves a file. Returns false if there is none of this number.
    public mutating func save(_ number: Int, to place: SavePlace) -> Bool {
        guard let index = index(of: number) else { return false }
        shared[index].wish = .load(place)
        return true
    }

    /// Gives up everything that was to be saved or sent. Stop the transfers first.
    public mutating func cancel() {
        for index in shared.indices { shared[index].wish = nil }
        outgoing = []
        postponed = []
    }

    /// Forgets files whose messages have disappeared. Their keys must not stay on the disk.
    public mutating func forget(_ numbers: [Int]) {
        shared.removeAll { numbers.contains($0.number) }
        questions.removeAll { numbers.contains($0.file) }
    }

    // MARK: Uploads

    /// The device is connected: what waited for that continues.
    public mutating func connected(into actions: inout [Action]) {
        outgoing += postponed
        postponed = []
        findReaders(into: &actions)
    }

    /// The running upload has a key, and perhaps a path on the nodes.
    public mutating func uploading(_ upload: FileUpload) {
        if !outgoing.isEmpty { outgoing[0].upload = upload }
    }

    /// The nodes have stored the file that was being uploaded.
    public mutating func uploaded(into actions: inout [Action]) {
        guard let file = outgoing.first, let upload = file.upload, let recipient = Address(file.to) else { return }
        outgoing.removeFirst()
        switch file.purpose {
        case .message, .voiceMessage:
            let sending = NumberedFile.Sending(upload: upload, conversation: file.to)
            let number = add(upload.reference, from: user, sending)
            actions.append(.name(upload.reference, number: number, in: recipient))
        case .answer: actions.append(.answer(upload.reference, to: recipient, isThere: true))
        }
    }

    /// The upload has ended without success.
    public mutating func uploadFailed(_ failure: TransferFailure, into actions: inout [Action]) {
        guard !failure.canContinue, let file = outgoing.first else { return }
        outgoing.removeFirst()
        actions.append(.tell(.notSent(file, failure)))
        guard file.purpose == .answer, let upload = file.upload, let reader = Address(file.to) else { return }
        if failure.isAboutSpace {
            postponed.append(file)
        } else {
            actions.append(.answer(upload.reference, to: reader, isThere: false))
        }
    }

    // MARK: Files by number

    /// Adds a file that a message names. Returns its number.
    mutating func add(_ reference: FileReference, from author: String, _ sending: NumberedFile.Sending? = nil) -> Int {
        var file = NumberedFile(number: nextNumber, reference: reference, author: author, sending: sending)
        // The conversation has the preview. Here it would only make each save longer.
        file.reference.preview = []
        file.sending?.upload.reference.preview = []
        nextNumber += 1
        shared.append(file)
        if shared.count > FileExchange.sharedMax { forget([shared[0].number]) }
        return file.number
    }

    func index(of number: Int) -> Int? {
        shared.firstIndex { $0.number == number }
    }
}

extension TransferFailure {
    /// Whether the same transfer can continue later.
    var canContinue: Bool {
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
