import Foundation
import RoostConnection
import RoostCore
import RoostFiles

extension RoostClient {
    /// Copies a file, encrypts and uploads it, and then sends a message that names it. Returns when the copy is safe on
    /// this device, also without a network.
    ///
    /// The copy goes when the upload has ended. While the file itself stays unchanged, readers can get it even after
    /// the nodes have deleted it. The media type follows from the name unless you give one. The preview is a picture of
    /// at most 16 KiB.
    @discardableResult
    public func sendFile(
        at url: URL, to conversation: String, mediaType: String = "", preview: Data = Data()
    ) throws(Failure) -> Transfer {
        try sendFile(at: url, to: conversation, mediaType: mediaType, preview: preview, removingMetadata: false)
    }

    /// Sends a file, and can leave out the place, the time and the camera of a photo: see ``canRemoveMetadata(of:)``.
    @discardableResult
    public func sendFile(
        at url: URL, to conversation: String, mediaType: String = "", preview: Data = Data(), removingMetadata: Bool
    ) throws(Failure) -> Transfer {
        let purpose = OutgoingFile.Purpose.message(mediaType: mediaType, preview: preview)
        return try enqueue(url, as: purpose, to: conversation, removingMetadata: removingMetadata)
    }

    /// Whether a file can be sent with `removingMetadata`.
    ///
    /// JPEG, PNG, WebP, GIF, HEIC, AVIF, MP4, M4A, MOV, WebM, MKV and WAV keep only their pictures, sound, colours and
    /// orientation. Other kinds of files stay as they are. The answer is false for a damaged picture, for the other
    /// formats of cameras and recorders, for a video with subtitles or fragments, and for a PDF that holds a photo with
    /// a position.
    public static func canRemoveMetadata(of url: URL) throws(Failure) -> Bool {
        do {
            return try FileCopy.canRemoveMetadata(of: url.absoluteURL.path)
        } catch {
            throw .transferFailed(reason: "\(error)")
        }
    }

    /// Sends a recording as a voice message. A 16-bit WAV file is measured. For other formats, give the length and up
    /// to 256 values of loudness.
    @discardableResult
    public func sendVoice(
        at url: URL, to conversation: String, milliseconds: UInt32? = nil, waveform: [UInt8] = []
    ) throws(Failure) -> Transfer {
        try sendVoice(
            at: url, to: conversation, milliseconds: milliseconds, waveform: waveform, removingMetadata: false)
    }

    /// Sends a recording, and can leave out the place and the time: see ``canRemoveMetadata(of:)``.
    @discardableResult
    public func sendVoice(
        at url: URL, to conversation: String, milliseconds: UInt32? = nil, waveform: [UInt8] = [],
        removingMetadata: Bool
    ) throws(Failure) -> Transfer {
        let voice = milliseconds.map { SharedFile.Voice(milliseconds: $0, waveform: waveform) }
        return try enqueue(url, as: .voiceMessage(voice), to: conversation, removingMetadata: removingMetadata)
    }

    /// Loads, checks and decrypts the file of a message. Returns at once, also without a network.
    ///
    /// The destination is an existing folder, or the path of a new file. Nothing is overwritten. If neither this
    /// device nor the nodes have the file, the client asks its sender and other devices.
    @discardableResult
    public func saveFile(of id: Message.ID, to destination: URL) throws(Failure) -> Transfer {
        let path = destination.absoluteURL.path
        var isFolder: ObjCBool = false
        let exists = FileManager.default.fileExists(atPath: path, isDirectory: &isFolder)
        return try save(id, to: exists && isFolder.boolValue ? .folder(path) : .file(path))
    }

    /// Saves the file of a message in a folder, which is made if it is missing.
    @discardableResult
    public func saveFile(of id: Message.ID, inFolder folder: URL) throws(Failure) -> Transfer {
        try save(id, to: .folder(folder.absoluteURL.path))
    }

    /// Where this device has last saved the file of a message. The person may have moved it since.
    public func savedFile(of id: Message.ID) throws(Failure) -> URL? {
        try read { try $0.savedPath(of: id) }.map { URL(fileURLWithPath: $0) }
    }

    private func save(_ id: Message.ID, to place: SavePlace) throws(Failure) -> Transfer {
        guard files.running[.download(id)] == nil else { throw .invalid(reason: "this file is being saved already") }
        return try step { step in
            guard let message = try step.history.message(id) else { throw Failure.unknownMessage }
            guard let file = try step.history.file(of: id) else {
                throw Failure.invalid(reason: "this message has no file")
            }
            let wanted = WantedFile(
                file, of: id, by: message.author, isFromThisDevice: message.isFromThisDevice, to: place)
            guard try changeFiles(in: step, { $0.save(wanted) }) else { throw Self.tooManyTransfers }
            return Transfer(wanted)
        }
    }

    /// Waits until the nodes have a file. Returns its message, which is then sent like any other.
    @discardableResult
    public func waitForUpload(_ transfer: Transfer) async throws(Failure) -> Message.ID {
        guard case .sent(let message) = try await end(of: transfer) else { throw .cancelled }
        return message
    }

    /// Waits until a file is saved, and returns where it is.
    @discardableResult
    public func waitForDownload(_ transfer: Transfer) async throws(Failure) -> URL {
        guard case .saved(let url) = try await end(of: transfer) else { throw .cancelled }
        return url
    }

    /// The transfers that have not ended, including those from before a restart.
    public func pendingTransfers() throws(Failure) -> [Transfer] {
        try read { try $0.fileExchange() }.transfers.map { transfer in
            var transfer = transfer
            if let running = files.running[transfer.id] { transfer.state = .running(percent: running.percent) }
            return transfer
        }
    }

    /// Stops all transfers, until they are resumed or the client is opened again.
    public func pauseTransfers() {
        files.isPaused = true
        files.stopTasks()
    }

    /// Continues all transfers where they were.
    public func resumeTransfers() {
        files.isPaused = false
        if files.isActive { filesConnected() }
    }

    /// Gives up a transfer, unless it has ended.
    public func cancel(_ transfer: Transfer) throws(Failure) {
        try step { step in
            try dropTransfers(in: step) { exchange in
                switch transfer.id {
                case .upload(let number): exchange.cancelUpload(number)
                case .download(let message): exchange.cancelDownload(of: message)
                }
            }
        }
    }

    package static let tooManyTransfers = Failure.transferFailed(reason: "too many files wait: try again later")

    private func end(of transfer: Transfer) async throws(Failure) -> Transfer.State? {
        while try pendingTransfers().contains(where: { $0.id == transfer.id }) {
            guard state != .loggedOut else { throw .notLoggedIn }
            guard !Task.isCancelled else { throw .cancelled }
            await nextChange()
        }
        let last = files.lastState(of: transfer.id)
        if case .failed(let reason) = last { throw .transferFailed(reason: reason) }
        return last
    }
}
