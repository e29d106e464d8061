import RoostCore
import RoostEncryption

/// The keys that the person was asked about. The first unanswered warning counts: the server could send another one
/// just before the answer.
struct TrustQuestions {
    private var asked: [UserName: [UInt8]] = [:]

    /// The app gets a notice. Returns `false` if its cause has ended without the person.
    @discardableResult
    mutating func show(_ notice: RoostClient.Notice, _ session: EncryptedSession?) -> Bool {
        switch notice {
        case .newIdentity(let name, needsTrust: true), .devicesDiffer(let name):
            guard let user = UserName(name), let session else { return true }
            guard session.isBlocked(user) else { return false }
            asked[user] = asked[user] ?? session.waitingKeys(of: user) ?? []
            return true
        case .membersUnconfirmed(let group):
            return Address(group).flatMap { session?.keys.members(of: $0) }?.isAgreed != true
        default: return true
        }
    }

    static func explain(_ notice: RoostClient.Notice, _ session: EncryptedSession?) -> String {
        if case .hasNoKeys(let user) = notice, user == session?.user.text {
            return "your other device has no keys yet: what goes only to it waits until it has connected, or is removed"
        }
        if case .devicesDiffer(let user) = notice, let name = UserName(user),
            let undoesRemoval = session?.forkUndoesRemoval(of: name)
        {
            return RoostClient.Notice.fork(of: user, isOwn: name == session?.user, undoesRemoval: undoesRemoval)
        }
        guard case .newIdentity(let user, needsTrust: true) = notice, let name = UserName(user), let session else {
            return "\(notice)"
        }
        guard session.hasGoneBack(name) else {
            guard session.hasNewHolder(name) else { return "\(notice)" }
            let isTaken: Bool = session.waitingKeys(of: name) == nil
            let effect: String = isTaken ? "your direct messages wait" : "messages wait, and groups leave \(user) out,"
            return "the name \(user) has a new holder: \(effect) until you trust them"
        }
        return "the server has gone back, and shows another identity of \(user): this may be the name's former holder"
            + ", its next one, or an identity that was ended. Messages wait until you trust it"
    }

    /// Ends a question. Returns `false` if other keys wait by now, which the next answer is then about.
    @discardableResult
    mutating func answer(about user: UserName, _ session: EncryptedSession?) -> Bool {
        guard let shown = asked.removeValue(forKey: user), let waiting = session?.waitingKeys(of: user),
            waiting != shown
        else { return true }
        asked[user] = waiting
        return false
    }
}

extension RoostClient.Group {
    /// Whether the list lets in nobody but those who are shown here.
    func covers(_ list: MemberList) -> Bool {
        Set(members.map(\.user)).isSuperset(of: list.members.map(\.text)) && (hasLink || !list.isLinkOpen)
    }
}
