import ArgumentParser
import Foundation
import NIOCore
import RoostConnection
import RoostCore

/// A person's client on an XMPP server: chat messages with receipts (XEP-0184) and read markers (XEP-0333), rooms
/// (XEP-0045), typing (XEP-0085) and presence.
final class XMPPChatClient: ChatClient, XMPPSessionDelegate {
    struct Features: ParsableArguments {
        @Flag(help: "Send read markers to groups too, so that members learn who has read.")
        var markers = false

        @Flag(help: "Read missed group messages from the archive (XEP-0313). The server must keep one.")
        var archive = false
    }

    private unowned let user: SimulatedUser
    private let workload: MixedWorkload
    private let features: Features
    private let rooms: [Int]
    /// `nil` while there is no connection.
    private var session: XMPPSession?
    /// Stanzas that wait for the next connection.
    private var outbox = ""
    /// The id of the latest message to be read in each conversation, by its address.
    private var unread: [String: String] = [:]
    /// The archive's id of the latest message in each room.
    private var latest: [String: String] = [:]
    /// Live messages of the rooms whose archive is being read.
    private var held: [String: [XMPPStanza]] = [:]
    private var lastID = 0
    private(set) var isOnline = false
    private(set) var isAway = false
    private(set) var disconnects = 0

    private static let roomDomain = "conference.\(XMPPTarget.domain)"

    init(for user: SimulatedUser, in workload: MixedWorkload, _ features: Features) {
        (self.user, self.workload, self.features) = (user, workload, features)
        rooms = workload.plan.smallGroups[user.index] + workload.plan.largeGroups[user.index]
    }

    // MARK: The person

    func connect() -> EventLoopFuture<Void> {
        let session = XMPPSession(workload.plan.people[user.index], self)
        self.session = session
        return PeerSocket.connect(to: workload.nodes[0], session, on: workload.loop)
    }

    func goAway() {
        (isAway, isOnline) = (true, false)
        session?.leave()
    }

    func comeBack() { isAway = false }

    func close() {
        isAway = true
        session?.close()
    }

    func wake() {
        if session == nil, !isAway { _ = connect() }
    }

    func type(to conversation: Conversation) {
        // Roost shows no typing in larger groups either.
        guard workload.plan.readers(of: conversation).count <= Limits.typingMembersMax else { return }
        send("<composing xmlns='http://jabber.org/protocol/chatstates'/>", to: address(of: conversation))
    }

    func write(_ body: [UInt8], to conversation: Conversation) {
        let to = address(of: conversation)
        let request = XMPPChatClient.isRoom(to) ? "" : "<request xmlns='urn:xmpp:receipts'/>"
        send(
            "<body>\(Data(body).base64EncodedString())</body>\(request)<markable xmlns='urn:xmpp:chat-markers:0'/>",
            to: to)
    }

    func read() {
        for (to, id) in exchange(&unread, with: [:]) where features.markers || !XMPPChatClient.isRoom(to) {
            send("<displayed xmlns='urn:xmpp:chat-markers:0' id='\(id)'/>", to: to, flushes: false)
        }
        session?.flush()
    }

    // MARK: The server

    func ready() {
        guard !isAway else { return }
        isOnline = true
        if !user.isReady {
            for contact in workload.plan.contacts[user.index].prefix(RoostChatClient.watchedCount) {
                session?.write("<presence type='subscribe' to='\(address(of: .person(contact)))'/>")
            }
        }
        for room in rooms.map({ address(of: .group($0)) }) {
            session?.write(
                "<presence to='\(room)/n\(user.index)'><x xmlns='http://jabber.org/protocol/muc'>"
                    + "<history maxstanzas='0'/></x></presence>")
            guard features.archive, user.isReady else { continue }
            held[room] = []
            queryArchive(of: room)
        }
        session?.write(exchange(&outbox, with: ""))
        if held.isEmpty { user.cameOnline() }
    }

    func received(_ message: XMPPStanza) {
        let from = XMPPChatClient.bare(message.attribute(" from", of: "<message"))
        if message.attribute(" type", of: "<message")?.elementsEqual("error".utf8) == true {
            workload.counts.refusals["error from \(XMPPChatClient.isRoom(from) ? "a room" : "a person")", default: 0] +=
                1
        } else if let text = message.content(of: "<body>", closedBy: "</body>") {
            let archived = message.attribute(" id", of: "<result")
            if archived == nil, held[from]?.append(message) != nil { return }
            let id = XMPPChatClient.text(message.attribute(" id", of: "<message"))
            if XMPPChatClient.isRoom(from) {
                latest[from] = XMPPChatClient.text(archived ?? message.attribute(" id", of: "<stanza-id"))
            } else {
                send("<received xmlns='urn:xmpp:receipts' id='\(id)'/>", to: from, flushes: false)
            }
            if user.received(Array(Data(base64Encoded: Data(text)) ?? Data())[...]) { unread[from] = id }
        } else if message.contains("<received") {
            workload.counts.deliveredTicks += 1
        } else if message.contains("<displayed") {
            workload.counts.readTicks += 1
        } else if message.contains("<composing") {
            workload.counts.typingSeen += 1
        }
    }

    func receivedOther(_ stanza: XMPPStanza) {
        guard stanza.isElement("presence") else { return archiveAnswered(stanza) }
        let from = XMPPChatClient.bare(stanza.attribute(" from", of: "<presence"))
        switch XMPPChatClient.text(stanza.attribute(" type", of: "<presence")) {
        case "subscribe": session?.write("<presence type='subscribed' to='\(from)'/>")
        case "error": workload.counts.refusals["presence error", default: 0] += 1
        default: workload.counts.presenceSeen += 1
        }
    }

    func ended(_ why: String) {
        if isOnline, !isAway { disconnects += 1 }
        (session, isOnline, held) = (nil, false, [:])
    }

    // MARK: The archive

    private func queryArchive(of room: String) {
        let after = latest[room].map { "<after>\($0)</after>" } ?? ""
        session?.write(
            "<iq type='set' id='archive' to='\(room)'><query xmlns='urn:xmpp:mam:2'>"
                + "<set xmlns='http://jabber.org/protocol/rsm'><max>250</max>\(after)</set></query></iq>")
    }

    private func archiveAnswered(_ answer: XMPPStanza) {
        let room = XMPPChatClient.bare(answer.attribute(" from", of: "<iq"))
        guard held[room] != nil, isOnline else { return }
        if answer.contains("complete='false'") { return queryArchive(of: room) }
        if !answer.contains("<fin") { workload.counts.refusals["archive error", default: 0] += 1 }
        // The archive had those that arrived before its answer was made. Its ids are times.
        let known = UInt64(latest[room] ?? "") ?? 0
        for message in held.removeValue(forKey: room) ?? []
        where UInt64(XMPPChatClient.text(message.attribute(" id", of: "<stanza-id"))) ?? .max > known {
            received(message)
        }
        if held.isEmpty { user.cameOnline() }
    }

    // MARK: Stanzas

    private func send(_ content: String, to address: String, flushes: Bool = true) {
        lastID += 1
        let type = XMPPChatClient.isRoom(address) ? "groupchat" : "chat"
        let stanza = "<message type='\(type)' to='\(address)' id='\(lastID)'>\(content)</message>"
        guard isOnline else { return outbox += stanza }
        session?.write(stanza)
        if flushes { session?.flush() }
    }

    private func address(of conversation: Conversation) -> String {
        switch conversation {
        case .person(let index): "\(workload.plan.people[index].user)@\(XMPPTarget.domain)"
        case .group(let index): "r\(workload.plan.run % 1_000_000)-\(index)@\(XMPPChatClient.roomDomain)"
        }
    }

    private static func isRoom(_ address: String) -> Bool { address.hasSuffix(roomDomain) }

    private static func text(_ bytes: ArraySlice<UInt8>?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }

    /// An address without its resource.
    private static func bare(_ address: ArraySlice<UInt8>?) -> String {
        text(address?.prefix { $0 != UInt8(ascii: "/") })
    }
}
