import RoostCore

extension FileExchange {
    /// What the shell must do, in this order.
    public enum Action: Equatable, Sendable {
        /// Send a message that names the file, and show it under this number.
        case name(FileReference, number: Int, in: Address)
        /// Ask the sender of a file to upload it again.
        case request(FileReference, from: Address)
        /// Tell a reader that the file can be loaded again, or that this device no longer has it.
        case answer(FileReference, to: Address, isThere: Bool)
        /// Ask the nodes who has got this message of a group: `GET /v1/messages/{message}`. Pass on the answer to
        /// ``found(_:ofMessage:into:)``.
        case findReaders(ofMessage: String)
        /// Tell the user.
        case tell(Notice)
    }

    /// What the user should know.
    public enum Notice: Equatable, Sendable {
        /// The file is saved.
        case saved(NumberedFile, path: String)
        /// The file was not saved.
        case notSaved(NumberedFile, TransferFailure)
        /// The nodes no longer have the file, and its sender is asked for it.
        case asked(NumberedFile)
        /// The sender no longer has the file.
        case lost(NumberedFile)
        /// The file is not sent now.
        case notSent(OutgoingFile, TransferFailure)
        /// Somebody has asked for the file, and it is sent to the nodes again.
        case sendingAgain(OutgoingFile)
    }
}
