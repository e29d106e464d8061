import RoostConnection
import RoostCore
import RoostDevice

/// Files in a chat. Each event that changes them is stored with the messages that it sends.
extension ChatSession {
    func perform(onFiles command: ChatCommands.Command, into actions: inout [ClientSession.Action]) {
        isSaveDue = true
        switch command {
        case .send(let path, let isVoice):
            guard let peer else { return note("choose a recipient first: /to NAME") }
            let news = files.send(path, isVoice: isVoice, to: peer, lifetimeSeconds: lifetime(of: peer))
            handle(news, into: &actions)
        case .save(let number, let path): handle(files.save(number, to: path), into: &actions)
        case .picture(let path, false): ask { await $0.show(picture: path, of: nil) }
        case .picture(let path, true):
            guard let peer, peer.isGroup else { return note("choose a group first: /to NAME") }
            ask { await $0.show(picture: path, of: peer) }
        case .pause: handle(files.pause(), into: &actions)
        case .resume: if let transfers { handle(files.resume(transfers), into: &actions) }
        case .cancel: handle(files.cancel(), into: &actions)
        default: break
        }
    }

    /// Transfers that begin at the node of this connection.
    var transfers: FileTransfers? {
        store.content.credentials.map {
            FileTransfers(nodes: Array(nodes[nodeIndex...] + nodes[..<nodeIndex]), token: $0.token)
        }
    }

    /// Handles what a message says about files. Returns the number of the file that it names.
    func received(
        _ payload: MessageBody.Payload, by author: Address, isCopy: Bool, into actions: inout [ClientSession.Action]
    ) -> Int? {
        var number: Int?
        let news = files.step { number = $0.received(payload, by: author, isCopy: isCopy, into: &$1) }
        handle(news, into: &actions)
        return number
    }

    /// This device's own message has come back in the order of its group.
    func placed(_ content: MessageBody, at place: String, into actions: inout [ClientSession.Action]) {
        guard case .file(let reference) = content.payload else { return }
        handle(files.step { $0.placed(reference.id, at: place, into: &$1) }, into: &actions)
    }

    /// The nodes have said who got a message of a group; `nil` if none could be asked.
    func found(_ readers: [String]?, ofMessage place: String, into actions: inout [ClientSession.Action]) {
        handle(files.step { $0.found(readers, ofMessage: place, into: &$1) }, into: &actions)
        isSaveDue = true
    }
}

extension ClientSession.ReceivedMessage {
    /// Whether the message is meant for this device, and not for its user.
    var isBetweenDevices: Bool {
        let (header, body) = content.parts
        return header.kind == .control
            || header.kind == .plain && MessageBody(Array(body)).payload?.isBetweenDevices == true
    }
}

extension MessageBody.Payload {
    /// Whether the message is meant for the other device, and not for its user.
    var isBetweenDevices: Bool {
        switch self {
        case .fileRequest, .fileAnswer: true
        case .file, .unknown: false
        }
    }
}
