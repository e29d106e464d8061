import RoostFiles

extension FileExchange {
    /// What the shell must do, in this order.
    public enum Action: Equatable, Sendable {
        /// Send a message that names the file. Keep the upload as long as that message.
        case name(OutgoingFile, FileUpload)
        /// Ask the author of a file to upload it again.
        case request(WantedFile)
        /// Tell a reader that the file can be loaded again, or that this device no longer has it.
        case answer(FileID, to: String, isThere: Bool)
        /// Ask the nodes who has got this message of a group, and pass on the answer to
        /// ``FileExchange/found(_:ofMessage:)``.
        case findReaders(ofMessage: Int64)
        /// Tell the user.
        case tell(Notice)
    }

    /// What the user should know.
    public enum Notice: Equatable, Sendable {
        /// The file is saved.
        case saved(WantedFile, path: String)
        /// The file was not saved.
        case notSaved(WantedFile, TransferFailure)
        /// The sender no longer has the file.
        case lost(WantedFile)
        /// The file was not sent, or is postponed.
        case notSent(OutgoingFile, TransferFailure)
        /// Somebody has asked for the file, and it is sent to the nodes again.
        case sendingAgain(OutgoingFile)
        /// The nodes have the file of this message again.
        case sentAgain(OutgoingFile, message: Int64)
    }
}
