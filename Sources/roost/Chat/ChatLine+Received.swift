import Foundation
import RoostConnection
import RoostCore
import RoostDevice

extension ChatLine {
    /// A received message as the user reads it. `groups` maps the addresses of groups to their names.
    init(_ message: ClientSession.ReceivedMessage, groups: [String: String], self user: Address?) {
        let (header, body) = message.content.parts
        if message.from.isGroup {
            self.init(inGroup: groups[message.from.text] ?? message.from.text, header, Array(body), self: user)
            return
        }
        let text = ChatLine.text(header, Array(body))
        let isCopy = message.key.isCopy
        let sent = header.origin.map { origin in
            SentElsewhere(device: origin.key.device, stream: origin.key.stream, number: origin.number, tick: .sent)
        }
        self.init(
            kind: isCopy ? .elsewhere(sent) : .received,
            peer: (isCopy ? header.origin?.to : nil)?.text ?? message.from.text,
            text: text, time: Date(), endsAt: ChatLine.end(header))
    }

    /// When a line with this header disappears, counted from now.
    private static func end(_ header: MessageHeader) -> Date? {
        guard header.lifetimeSeconds > 0, header.kind != .lifetimeChange else { return nil }
        return Date() + TimeInterval(header.lifetimeSeconds)
    }

    private init(inGroup name: String, _ header: MessageHeader, _ body: [UInt8], self user: Address?) {
        let author = header.origin?.author
        guard header.kind != .groupEvent else {
            self.init(
                kind: .note, peer: "", text: "\(name): \(GroupEventText.text(of: body, by: author))", time: Date())
            return
        }
        let text = ChatLine.text(header, body)
        if author == user {
            self.init(kind: .elsewhere(nil), peer: name, text: text, time: Date(), endsAt: ChatLine.end(header))
        } else {
            self.init(
                kind: .received, peer: "\(author?.text ?? "somebody")@\(name)", text: text, time: Date(),
                endsAt: ChatLine.end(header))
        }
    }

    private static func text(_ header: MessageHeader, _ body: [UInt8]) -> String {
        let content = MessageBody(body)
        let shown = harmless(Array(content.text.utf8))
        let text =
            switch header.kind {
            case .plain: ChatLine.text(content.payload, shown)
            case .edit: "(edited) \(shown)"
            case .deletion: "(deleted a message)"
            case .reaction: shown.isEmpty ? "(removed a reaction)" : "(reacted) \(shown)"
            case .lifetimeChange:
                header.lifetimeSeconds == 0
                    ? "(new messages no longer disappear)"
                    : "(new messages disappear after \(Lifetime.text(header.lifetimeSeconds)))"
            case .erasure: "(deleted this conversation)"
            case .expired: "(a message expired before you received it)"
            case .groupEvent: "(\(shown))"
            case .control, .unknown: "(this version of roost cannot show this message: update roost)"
            }
        return header.isForwarded ? "(forwarded) \(text)" : text
    }

    /// A message with a payload.
    private static func text(_ payload: MessageBody.Payload?, _ shown: String) -> String {
        switch payload {
        case nil, .fileRequest, .fileAnswer: shown
        case .file(let reference): FileText.shown(reference)
        case .unknown: "\(shown) (update roost to see all of this message)"
        }
    }
}
