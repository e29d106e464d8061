import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    /// The 60 digits that this person and `user` compare, in person or in a call. If both see the same ones, the server
    /// has not given either of them false keys. Without a connection, the number is that of the stored keys.
    public func safetyNumber(with user: String) async throws(Failure) -> String {
        let name = try RoostClient.userName(user)
        if machine?.isOnline == true || machine?.encryption.safetyNumber(with: name) == nil {
            try await refreshKeys(of: name)
        }
        guard let number = machine?.encryption.safetyNumber(with: name) else {
            throw .refused(code: "NO_KEYS", text: "\(user) does not exist or has no keys yet")
        }
        shownNumbers[name] = number
        return number.description
    }

    /// Whether the person has compared the safety number with `user`.
    public func isVerified(_ user: String) -> Bool {
        UserName(user).flatMap { machine?.encryption.isVerified($0) } ?? false
    }

    /// Records that the safety numbers were the same. If `user` gets a new identity later, messages wait for
    /// ``trust(_:)``.
    ///
    /// Throws unless the number is still the one that ``safetyNumber(with:)`` has returned: the server could change the
    /// keys while two people compare it.
    public func setVerified(_ user: String, _ isVerified: Bool = true) throws(Failure) {
        let name = try RoostClient.userName(user)
        _ = try credentials()
        try step { step in
            let isShown = shownNumbers[name].map { $0 == machine?.encryption.safetyNumber(with: name) } ?? false
            guard isShown || !isVerified else {
                throw Failure.invalid(reason: "compare the current safety number with \(user) first")
            }
            if isVerified { try step.history.dismiss(.newIdentity(user: user, needsTrust: true)) }
            if isVerified { try BotRecords.willAgree(to: user, on: self, in: step.history) }
            machine?.verify(name, isVerified: isVerified)
            if machine?.encryption.isBlocked(name) == false { questions.answer(about: name, machine?.encryption) }
        }
    }

    /// Whether messages to `user` wait because the server has lost their latest identity. The one that it shows may be
    /// that of the name's former holder, or one that was ended after a theft. Only a person should trust it.
    public func hasGoneBack(_ user: String) -> Bool {
        UserName(user).flatMap { machine?.encryption.hasGoneBack($0) } ?? false
    }

    /// Whether messages wait because the name was given out again. They may be meant for its former holder.
    public func hasNewHolder(_ user: String) -> Bool {
        UserName(user).flatMap { machine?.encryption.hasNewHolder($0) } ?? false
    }

    /// The description of a notice, with the reason if the server has gone back to another identity or other devices.
    public func explanation(of notice: Notice) -> String { TrustQuestions.explain(notice, machine?.encryption) }

    /// The person wants to write to a user or a group in spite of a notice. The waiting messages leave.
    ///
    /// Throws, and repeats the notice, if the keys have changed since the first unanswered one. Ask the person again.
    public func trust(_ conversation: String) throws(Failure) {
        let address = try RoostClient.address(conversation)
        _ = try credentials()
        let answered: [Notice] = [
            .newIdentity(user: conversation, needsTrust: true), .devicesDiffer(user: conversation),
            .membersUnconfirmed(group: conversation),
        ]
        if let user = address.user, !questions.answer(about: user, machine?.encryption) {
            try step { step in try step.history.notices().filter(answered.contains).forEach(step.history.tell) }
            throw .invalid(reason: "the keys of \(user) have changed since the warning: check again, then trust them")
        }
        try step { step in
            try BotRecords.willAgree(to: conversation, on: self, in: step.history)
            machine?.agree(to: address, now: now)
            try answered.forEach(step.history.dismiss)
        }
    }

    /// Trusts a group as ``group(_:)`` has returned it. Throws if it has another member or an open link by now.
    public func trust(asShown group: Group) throws(Failure) {
        let address: Address = try RoostClient.address(group.id)
        if let list = machine?.encryption.keys.members(of: address), !group.covers(list) {
            throw .invalid(reason: "the members have changed since you saw them: check again, then trust them")
        }
        try trust(group.id)
    }

    /// How many messages were refused since the start, by the codes of the specification. Empty without faults.
    public var decryptionFailures: [String: Int] {
        (machine?.encryption.failures ?? [:]).reduce(into: [:]) { $0[$1.key.rawValue] = $1.value }
    }

    func refreshKeys(of user: UserName) async throws(Failure) {
        try await wait(to: "fetch the keys of \(user)") { machine?.isOnline == true }
        try step { _ in machine?.refreshKeys(of: user) }
        try await wait(to: "fetch the keys of \(user)") { machine?.encryption.isFetching(user) == false }
    }
}
