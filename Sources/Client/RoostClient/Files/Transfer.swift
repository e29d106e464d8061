import Foundation
import RoostConnection
import RoostFiles

extension RoostClient {
    /// An upload or a download. It continues by itself after a lost connection or a restart.
    public struct Transfer: Identifiable, Equatable, Sendable {
        /// Names a transfer.
        public enum ID: Hashable, Sendable {
            /// An upload, with a number of its own: its message does not exist yet.
            case upload(Int)
            /// The download of the file of a message.
            case download(Message.ID)
        }

        /// How far a transfer is.
        public enum State: Equatable, Sendable {
            /// It waits for a connection or for other transfers, or is paused.
            case waiting
            /// Bytes are moving.
            case running(percent: Int)
            /// It has hit a problem, and continues later.
            case delayed(reason: String)
            /// The nodes no longer have the file. This person's device is asked to upload it again.
            case waitingForSender(String)
            /// A reader has asked for a file that the nodes no longer have, so it is uploaded again.
            case requested(by: String)
            /// The end: the nodes have the file of this message.
            case sent(Message.ID)
            /// The end: the file is here.
            case saved(URL)
            /// The end: the transfer cannot succeed.
            case failed(reason: String)
            /// The end: the person has given it up, or its message is gone.
            case cancelled
        }

        /// Names the transfer.
        public let id: ID
        /// The name of the file.
        public let name: String
        /// How far the transfer is.
        public internal(set) var state: State
        /// Whether a download has failed for a reason that can pass, such as a full disk or a damaged copy on a node.
        public internal(set) var canBeRepeated = false

        /// Whether this is the last state.
        public var hasEnded: Bool {
            switch state {
            case .sent, .saved, .failed, .cancelled: true
            default: false
            }
        }

        /// Whether it is running or queued, and does not wait for another device or for space on the nodes.
        public var isDue: Bool {
            switch state {
            case .waiting, .running, .requested: true
            default: false
            }
        }

        init(_ file: OutgoingFile, _ state: State? = nil) {
            id = .upload(file.number)
            name = file.name
            self.state = state ?? (file.isPostponed ? .delayed(reason: "the nodes have no room for it") : .waiting)
        }

        init(_ wanted: WantedFile, _ state: State? = nil) {
            id = .download(wanted.message)
            name = LocalName(wanted.file.name).description
            self.state = state ?? (wanted.isWaitingForSender ? .waitingForSender(wanted.author) : .waiting)
        }
    }
}
