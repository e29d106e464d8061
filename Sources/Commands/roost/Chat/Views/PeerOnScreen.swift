import Foundation
import RoostClient

/// The presence of the current recipient: online, last seen, typing.
struct PeerOnScreen {
    var presence = RoostClient.Presence.unknown
    /// `who` is set in groups.
    var typing: (who: String?, isRecording: Bool)?

    /// The presence in a few words; empty if unknown.
    var text: String {
        if let typing {
            return (typing.who.map { "\($0) " } ?? "") + (typing.isRecording ? "is recording…" : "is typing…")
        }
        return switch presence {
        case .unknown: ""
        case .online: "online"
        case .offline(nil): "offline"
        case .offline(let time?): "last seen \(time.words)"
        }
    }
}
