import RoostCore
import RoostFrames

/// A hostile client learns nothing that people hide from it.
package enum HostileCheck {
    /// What is wrong with a frame for the client with this token; `nil` if nothing is.
    package static func fault(in frame: ServerFrame, for token: AccessToken, among people: Population) -> String? {
        let name = Address(token.user)
        switch frame {
        case .message(let message): return "\(name) got a message of \(message.from), who never wrote to it"
        case .typing(let typing): return "\(name) got a typing notice from \(typing.from), who never typed to it"
        case .presence(let user, let state):
            guard state != .unknown, let place = people.firstIndex(where: { $0.user == user }),
                Person.privacy(of: people.first(of: place)).presence != .everyone
            else { return nil }
            return "\(name) was shown \(user), who shows it to contacts at most: \(state)"
        case .receipt(let receipt):
            guard receipt.key.device != token.device || receipt.readUpTo > 0 else { return nil }
            return "\(name) got a receipt that is false or secret: \(receipt)"
        case .welcome, .accepted, .sent, .read, .error, .state, .pong, .drained, .bye, .groupReceipt, .request:
            return nil
        }
    }
}
