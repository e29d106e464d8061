import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostOperator

/// One line of the conversation.
struct ChatLine: Codable, Sendable {
    enum Kind: Codable, Sendable {
        /// A message of this device. Its tick rises.
        case own(id: ClientSession.MessageID, tick: ClientSession.Tick)
        /// A message of this device that was refused and will never be sent.
        case refused(reason: String)
        /// A message from somebody else.
        case received
        /// A message of another device of this user. Its tick rises.
        case elsewhere(SentElsewhere?)
        /// A notice about the session itself.
        case note
    }

    /// Identifies a message of another device of this user.
    struct SentElsewhere: Codable, Sendable {
        let device: DeviceID
        let stream: UInt64
        let number: StreamNumber
        var tick: ClientSession.Tick
    }

    var kind: Kind
    /// The sender or the recipient; empty for a note.
    var peer: String
    var text: String
    var time: Date
    /// When the line disappears here; `nil` for never.
    var endsAt: Date?
    /// Its number in the group's order. `nil` until it has one, and in direct conversations.
    var place: StreamNumber?
    /// The number of the file that the message names.
    var file: Int?

    /// The text as shown, such as `[12] photo.jpg, 2.0 MiB`.
    var shown: String { (file.map { "[\($0)] " } ?? "") + text }

    /// `HH:MM`, local time.
    var clock: String { TimeOfDay.text(time) }

    /// The tick as shown behind a message.
    static func mark(_ tick: ClientSession.Tick) -> String {
        switch tick {
        case .waiting: "…"
        case .accepted: "·"
        case .sent: "✓"
        case .delivered: "✓✓"
        case .read: "✓✓ read"
        case .expired: "expired undelivered"
        }
    }

    /// Somebody else's text with each control character replaced by a space, so that it cannot control the terminal.
    static func harmless(_ body: [UInt8]) -> String {
        var text = String.UnicodeScalarView()
        for scalar in String(decoding: body, as: UTF8.self).unicodeScalars {
            switch scalar.properties.generalCategory {
            case .control, .format, .lineSeparator, .paragraphSeparator: text.append(" ")
            default: text.append(scalar)
            }
        }
        return String(text)
    }
}
