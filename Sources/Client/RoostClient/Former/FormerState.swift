import Foundation
import RoostCore

/// The JSON file in which the terminal of release 0.1 kept one device.
package struct FormerState: Decodable {
    struct Credentials: Decodable {
        let device: String
        let token: String
    }

    struct Session: Decodable {
        let outbound: [Outbound]
        let inbound: [Inbound]
    }

    struct Outbound: Decodable {
        let to: String
        let stream: UInt64
        /// Those that the recipient has not read.
        let messages: [Written]
    }

    struct Written: Decodable {
        let id: UInt64
        let number: UInt64
        /// Empty once the message is sent.
        let body: [UInt8]
        let tick: Tick
        /// A `MessageHeader.Kind`; `nil` for a text.
        let kind: UInt8?
        let lifetimeSeconds: UInt32?
    }

    struct Inbound: Decodable {
        let from: String
        let device: UInt64
        let stream: UInt64
        let watermark: UInt64
        let readUpTo: UInt64
        let readConfirmedUpTo: UInt64
    }

    enum Tick: Int, Decodable {
        case waiting, accepted, sent, delivered, read, expired

        var status: RoostClient.Message.Status {
            switch self {
            case .waiting, .accepted: .waiting
            case .sent: .sent
            case .delivered: .delivered
            case .read: .read
            case .expired: .expired
            }
        }
    }

    /// A line of the screen.
    struct Line: Decodable {
        enum Kind: Decodable {
            case own(id: UInt64, tick: Tick)
            case refused(reason: String)
            case received
            /// From another device of this account; without details in a group.
            case elsewhere(Elsewhere?)
            /// A remark of the program.
            case note
        }

        let kind: Kind
        /// A user, a group's name at that time, or `AUTHOR@GROUP` for a received line of a group.
        let peer: String
        let text: String
        let time: Date
        let endsAt: Date?
        /// The number of an own message in its group's order.
        let place: UInt64?
    }

    struct Elsewhere: Decodable {
        let device: UInt64
        let stream: UInt64
        let number: UInt64
        let tick: Tick
    }

    /// `nil` after the nodes have refused the token.
    let credentials: Credentials?
    let session: Session
    let lines: [Line]
    /// The names of groups, by address.
    let groups: [String: String]?
    /// The lifetimes of messages in seconds, by address.
    let lifetimes: [String: UInt32]?

    var device: DeviceID? { credentials.flatMap { DeviceID($0.device) } }

    /// Where `isGroup` is unknown, a group comes first, as it did for `/to`.
    func conversation(called title: String, isGroup: Bool?) -> String? {
        guard isGroup != false else { return title }
        if Address(title)?.isGroup == true { return title }
        if let group = groups?.filter({ $0.value == title }).keys.min() { return group }
        return isGroup == nil ? UserName(title)?.text : nil
    }
}
