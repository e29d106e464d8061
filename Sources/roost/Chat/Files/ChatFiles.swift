import Foundation
import RoostConnection
import RoostCore
import RoostFiles

/// Runs the transfers of a chat and carries out what its ``FileExchange`` decides.
///
/// Uploads run one after the other, so that messages keep the order in which the files were chosen. Everything
/// unfinished continues when the chat starts again.
final class ChatFiles {
    /// The part that the chat stores.
    private(set) var exchange: FileExchange
    private let tasks: TransferTasks
    /// `nil` while the chat is not connected.
    private var transfers: FileTransfers?
    private var isPaused = false
    /// Whether the user has given up the running upload, until its task has ended.
    private var isGivenUp = false
    /// That upload, so that the nodes can forget it.
    private var givenUp: FileUpload?

    init(_ exchange: FileExchange, events: AsyncStream<ChatEvent>.Continuation) {
        self.exchange = exchange
        tasks = TransferTasks(events: events)
    }

    /// Whether a transfer is running.
    var isRunning: Bool { tasks.isRunning }
    /// Whether files wait to be sent.
    var isWaiting: Bool { !exchange.outgoing.isEmpty }
    /// The progress of one transfer; empty if none is running.
    var progress: String { tasks.text }

    // MARK: Commands

    /// The chat is connected: waiting transfers begin.
    func connected(_ transfers: FileTransfers) -> [ChatNews] {
        self.transfers = transfers
        return step { $0.connected(into: &$1) }
    }

    /// Sends a file, and when the nodes have it, a message that names it.
    func send(_ path: String, isVoice: Bool, to address: Address, lifetimeSeconds: UInt32) -> [ChatNews] {
        let file = exchange.send(
            ChatFiles.absolute(path), isVoice: isVoice, to: address, lifetimeSeconds: lifetimeSeconds)
        start()
        return [.note("sending \(file.name)")]
    }

    /// Saves a file in the current folder, in another one, or under another name.
    func save(_ number: Int, to path: String?) -> [ChatNews] {
        let path = ChatFiles.absolute(path ?? ".")
        var isFolder: ObjCBool = false
        let exists = FileManager.default.fileExists(atPath: path, isDirectory: &isFolder)
        guard exchange.save(number, to: exists && isFolder.boolValue ? .folder(path) : .file(path)) else {
            return [.note("there is no file [\(number)]")]
        }
        start()
        return []
    }

    func pause() -> [ChatNews] {
        isPaused = true
        tasks.stop()
        return [.note("transfers are paused: /resume continues them")]
    }

    /// Continues paused transfers, and those that no node has taken.
    func resume(_ transfers: FileTransfers) -> [ChatNews] {
        isPaused = false
        return connected(transfers)
    }

    /// Gives up all transfers.
    func cancel() -> [ChatNews] {
        if tasks.isUploading, !isGivenUp {
            isGivenUp = true
            givenUp = exchange.outgoing.first?.upload
        }
        exchange.cancel()
        tasks.stop()
        return [.note("all transfers are cancelled")]
    }

    /// Stops all transfers. They continue when the chat starts again.
    func stop() {
        transfers = nil
        tasks.stop()
    }

    // MARK: Events

    /// Passes an event to the exchange, and begins the transfers that are due after it.
    func step(_ event: (inout FileExchange, inout [FileExchange.Action]) -> Void) -> [ChatNews] {
        var actions: [FileExchange.Action] = []
        event(&exchange, &actions)
        start()
        return actions.map(ChatFiles.news)
    }

    /// Forgets files whose messages are no longer on the screen.
    func forget(_ lines: some Sequence<ChatLine>) {
        exchange.forget(lines.compactMap(\.file))
    }

    /// Handles a step of a transfer.
    func handle(_ event: TransferEvent) -> [ChatNews] {
        switch event {
        case .progress: return []
        case .uploading(let upload):
            guard !isGivenUp else {
                givenUp = upload
                return []
            }
            return step { exchange, _ in exchange.uploading(upload) }
        case .uploaded:
            tasks.uploadEnded()
            return passGivenUp() ? [] : step { $0.uploaded(into: &$1) }
        case .uploadFailed(let failure):
            tasks.uploadEnded()
            return passGivenUp() ? [] : interrupted(failure) + step { $0.uploadFailed(failure, into: &$1) }
        case .loaded(let number, let path):
            tasks.loadEnded(number)
            return step { $0.loaded(number, as: path, into: &$1) }
        case .loadFailed(let number, let failure):
            tasks.loadEnded(number)
            return interrupted(failure) + step { $0.loadFailed(number, failure, into: &$1) }
        }
    }

    private func start() {
        guard let transfers, !isPaused else { return }
        if let file = exchange.outgoing.first, !tasks.isUploading { tasks.upload(file, by: transfers) }
        for file in exchange.shared {
            if let place = file.dueAt { tasks.load(file, to: place, by: transfers) }
        }
    }

    /// Begins the next upload if the user has given up the last one. Returns false if that is not so.
    private func passGivenUp() -> Bool {
        guard isGivenUp else { return false }
        if let givenUp, let transfers {
            Task { await transfers.giveUp(givenUp) }
        }
        (isGivenUp, givenUp) = (false, nil)
        start()
        return true
    }

    /// If no node could be reached for minutes, the next connection of the chat starts the transfers again.
    private func interrupted(_ failure: TransferFailure) -> [ChatNews] {
        guard case .interrupted = failure else { return [] }
        transfers = nil
        return [.note("\(failure)")]
    }

    private static func news(_ action: FileExchange.Action) -> ChatNews {
        switch action {
        case .name(let reference, let number, let address):
            return .send(
                MessageBody(text: FileText.text(reference), payload: .file(reference)), to: address, file: number)
        case .request(let reference, let author):
            let text = "the servers no longer have \(FileText.name(reference)): please send it again"
            return .send(MessageBody(text: text, payload: .fileRequest(reference.id)), to: author)
        case .answer(let reference, let reader, let isThere):
            let text = FileText.name(reference) + (isThere ? " can be loaded again" : " is no longer there")
            return .send(
                MessageBody(text: text, payload: .fileAnswer(reference.id, isThere: isThere)), to: reader)
        case .findReaders(let message): return .findReaders(ofMessage: message)
        case .tell(let notice): return .note(FileText.text(notice))
        }
    }

    /// An absolute path, so that a transfer can continue from another folder.
    private static func absolute(_ path: String) -> String {
        URL(fileURLWithPath: (path as NSString).expandingTildeInPath).standardizedFileURL.path
    }
}
