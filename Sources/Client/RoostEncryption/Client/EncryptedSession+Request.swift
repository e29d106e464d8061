import RoostCore

extension EncryptedSession {
    /// An HTTP request to the nodes.
    public enum Request: Equatable, Sendable {
        /// `GET /v1/users/{name}/keys?from=`. The answer is ``Answer/keys(_:)``.
        case fetchKeys(UserName, from: Int)
        /// `PUT /v1/me/keys/{at}`, with the password if the person has just typed it.
        case appendEntries([[UInt8]], at: Int)
        /// `POST /v1/me/identity`, with the password.
        case beginIdentity(entry: [UInt8])
        /// `PUT /v1/me/prekey`.
        case uploadPrekey(id: UInt32, [UInt8])
        /// `PUT /v1/me/link` with `keys` and `request`.
        case requestLink(keys: [UInt8], tag: [UInt8])
        /// `GET /v1/me/link`. The answer is ``Answer/link(device:keys:request:answer:)``.
        case fetchLink
        /// `PUT /v1/me/link` with `device` and `answer`.
        case answerLink(DeviceID, tag: [UInt8])
        /// `GET /v1/groups`. The answer is ``Answer/groups(_:)``.
        case fetchGroups
        /// `GET /v1/groups/{group}`. The answer is ``Answer/members(_:)``.
        case fetchGroup(Address)
        /// `GET /v1/me`. The answer is ``Answer/privacy(isOpen:)``.
        case fetchPrivacy
    }

    /// The outcome of a ``Request``.
    public enum Answer: Equatable, Sendable {
        /// Status 204.
        case done
        /// The keys of an account.
        case keys(KeysAnswer)
        /// The device that waits to be linked.
        case link(device: DeviceID, keys: [UInt8], request: [UInt8], answer: [UInt8]?)
        /// The groups of this account.
        case groups([Address])
        /// The members of a group.
        case members(MembersAnswer)
        /// Whether everybody may write to this account without asking.
        case privacy(isOpen: Bool)
        /// A status from 400 to 499, with the error's code and text.
        case refused(code: String, text: String)
        /// Anything else: no answer, an unreadable one, or a status from 500 on.
        case unavailable
    }

    /// Why a change of the account's devices has failed.
    public enum ChangeFailure: Error, Equatable, Sendable {
        /// The device that waits to be linked shows another code.
        case wrongCode
        /// The chain does not allow the change, for this reason.
        case impossible(String)
        /// The nodes refused it, for example with `WRONG_CREDENTIALS` or `NO_LINK`.
        case refused(code: String, text: String)
    }

    /// Handles the outcome of a request of this connection.
    public mutating func answered(
        _ request: Request, with answer: Answer, now: WallTime, random: inout some Randomness
    ) -> [Action] {
        answered([(request, answer)], now: now, random: &random)
    }

    /// Handles several outcomes. This is faster than one by one, because each call goes through a draft's readers.
    public mutating func answered(
        _ outcomes: [(Request, Answer)], now: WallTime, random: inout some Randomness
    ) -> [Action] {
        for (request, answer) in outcomes { take(answer, to: request, now: now, random: &random) }
        pump(now: now, random: &random)
        return finish()
    }

    private mutating func take(_ answer: Answer, to request: Request, now: WallTime, random: inout some Randomness) {
        switch request {
        case .fetchKeys(let user, _): keysAnswered(of: user, answer, now: now, random: &random)
        case _ where request == link.changeRequest: changeAnswered(answer, now: now)
        case .appendEntries: uploadAnswered(answer, now: now)
        case .uploadPrekey(let id, _): prekeyAnswered(id, answer, now: now)
        case .requestLink, .fetchLink: linkAnswered(answer, now: now)
        case .fetchGroups: groupsAnswered(answer, now: now)
        case .fetchGroup(let group): listAnswered(of: group, answer, now: now)
        case .fetchPrivacy: link.openness.take(answer)
        case .beginIdentity, .answerLink: break
        }
    }
}
