import RoostCore

/// The nodes' answer about the keys of an account.
public struct KeysAnswer: Equatable, Sendable {
    /// The account.
    public let user: UserName
    /// The hash of the chain's first entry.
    public let identity: [UInt8]
    /// The number of entries in the chain.
    public let length: Int
    /// The number of the first entry in ``entries``.
    public let from: Int
    /// At most 64 entries. More may follow.
    public let entries: [[UInt8]]
    /// The prekeys of the devices, if the answer reaches the end of the chain.
    public let prekeys: [DeviceID: [UInt8]]

    /// Creates an answer. Negative numbers count as 0.
    public init(
        user: UserName, identity: [UInt8], length: Int, from: Int, entries: [[UInt8]], prekeys: [DeviceID: [UInt8]]
    ) {
        self.user = user
        self.identity = identity
        self.length = max(0, length)
        self.from = max(0, from)
        self.entries = entries
        self.prekeys = prekeys
    }
}

extension EncryptedSession {
    /// Why an account's keys could not be fetched.
    public enum KeysFailure: Equatable, Sendable {
        /// `NO_KEYS` or `UNKNOWN_USER`.
        case none
        /// Any other reason. Ask again later.
        case unavailable
    }

    private static let failurePause: UInt64 = 5 * 1000
    private static let noKeysPause: UInt64 = 10 * 60 * 1000
    private static let newDevicePause: UInt64 = 2 * 1000

    mutating func fetchKeys(of user: UserName) {
        guard link.isOnline else { return }
        guard link.fetching.insert(user).inserted else {
            link.fetchAgain.insert(user)
            return
        }
        output.requests.append(.fetchKeys(user, from: keys[user].chain.entries.count))
    }

    mutating func scheduleRefetch(_ user: UserName, at: UInt64) {
        link.refetchAt[user] = min(link.refetchAt[user] ?? .max, at)
    }

    /// The nodes have answered ``Action/fetchKeys(_:from:)``.
    public mutating func apply(
        _ answer: KeysAnswer, now: UInt64, random: inout some Randomness
    ) -> [Action] {
        guard link.fetching.remove(answer.user) != nil else { return [] }
        link.refetchAt[answer.user] = nil
        if let known = keys[answer.user].chain.identity, known != answer.identity {
            takeNewIdentity(of: answer.user)
        } else {
            append(answer, now: now, random: &random)
        }
        pump(now: now, random: &random)
        return finish()
    }

    /// The nodes have no keys of an account, or did not answer.
    public mutating func keysFailed(
        of user: UserName, _ failure: KeysFailure, now: UInt64, random: inout some Randomness
    ) -> [Action] {
        guard link.fetching.remove(user) != nil else { return [] }
        link.fetchAgain.remove(user)
        switch failure {
        case .unavailable: scheduleRefetch(user, at: now.adding(EncryptedSession.failurePause))
        case .none where user == self.user: beginChain(now: now)
        case .none:
            scheduleRefetch(user, at: now.adding(EncryptedSession.noKeysPause))
            if drafts.contains(where: { $0.to == Address(user) && $0.posted == nil }) { tellKeyless(user) }
            openWaiting(from: user, now: now)
        }
        pump(now: now, random: &random)
        return finish()
    }

    /// Tells the person once for each connection.
    mutating func tellKeyless(_ user: UserName) {
        if link.reportedKeyless.insert(user).inserted { tell(.hasNoKeys(user)) }
    }

    private mutating func append(_ answer: KeysAnswer, now: UInt64, random: inout some Randomness) {
        let user = answer.user
        let before = keys[user].chain
        let known = before.entries.count
        if user == self.user, answer.length < known { return restoreChain(from: answer.length) }
        // The own chain may have grown since the request.
        let new = answer.entries.dropFirst(max(0, known - answer.from))
        do throws(Refused) {
            guard answer.from <= known, answer.length >= known else {
                throw Refused(.chain, "the server shows a shorter chain")
            }
            try keys.append(Array(new), to: user)
        } catch {
            count(error.code)
            distrust(user)
            scheduleRefetch(user, at: now.adding(EncryptedSession.mismatchPause))
            return openWaiting(from: user, now: now)
        }
        let added = keys[user].chain.devices.filter { before.keys(of: $0.id) == nil }
        if known > 0 {
            for device in added {
                link.learnedAt[Reader(user: user, device: device.id)] = now
                if user == self.user, device.id != keys.own.device { tell(.deviceAdded(device.id)) }
            }
        }
        let isComplete = new.isEmpty || keys[user].chain.entries.count >= answer.length
        guard isComplete, link.fetchAgain.remove(user) == nil else { return fetchKeys(of: user) }
        takePrekeys(answer, now: now)
        if user == self.user {
            comparePrekey(answer.prekeys[keys.own.device], now: now)
            ownChainFetched(now: now, random: &random)
        }
        recheckMismatches(about: user, now: now)
        openWaiting(from: user, now: now)
    }

    /// A chain that does not fit is never taken. The person decides whether to go on.
    private mutating func distrust(_ user: UserName) {
        guard people[user]?.mismatch?.isReported != true else { return }
        let view = ChainView(of: keys[user].chain, keys[user].chain)
        changePerson(user) { $0.mismatch = PersonState.Mismatch(view: view, to: user, isReported: true) }
        tell(.chainsDiffer(user))
    }

    private mutating func takePrekeys(_ answer: KeysAnswer, now: UInt64) {
        var prekeys: [Reader: [UInt8]] = [:]
        var isIncomplete = false
        for device in keys[answer.user].chain.devices {
            let reader = Reader(user: answer.user, device: device.id)
            if let published = answer.prekeys[device.id], isUsable(published, of: reader, device.keys) {
                prekeys[reader] = published
            } else if let learnedAt = link.learnedAt[reader], reader != Reader(user: user, device: keys.own.device) {
                isIncomplete = isIncomplete || now.elapsed(since: learnedAt) < 5 * EncryptedSession.newDevicePause
            }
        }
        link.fetched[answer.user] = Fetched(at: now, prekeys: prekeys)
        if isIncomplete { scheduleRefetch(answer.user, at: now.adding(EncryptedSession.newDevicePause)) }
    }

    private mutating func isUsable(_ published: [UInt8], of reader: Reader, _ keys: DeviceKeys?) -> Bool {
        guard let keys else { return false }
        do throws(Refused) {
            _ = try CheckedPrekey(published, of: DeviceParty(user: reader.user, device: reader.device, keys: keys))
            return true
        } catch {
            count(error.code)
            return false
        }
    }

    /// Opens the messages that waited for this account's chain.
    private mutating func openWaiting(from user: UserName, now: UInt64) {
        for waiting in unread
        where waiting.message == nil && waiting.incoming.place.from == user {
            dropUnread(waiting.id)
            open(waiting.incoming, now: now, mayFetch: false)
        }
        keysArrived(of: user)
    }

    // MARK: New identities

    private mutating func takeNewIdentity(of user: UserName) {
        if user == self.user {
            tell(.removed)
        } else if people[user]?.isVerified == true {
            guard people[user]?.hasNewIdentity != true else { return }
            changePerson(user) { $0.hasNewIdentity = true }
            tell(.newIdentity(user, mustAgree: true))
        } else {
            forgetIdentity(of: user)
            tell(.newIdentity(user, mustAgree: false))
            fetchKeys(of: user)
        }
    }

    mutating func forgetIdentity(of user: UserName) {
        keys.forget(user)
        // The server can make a new identity, so it must not be able to ask for what the old one got.
        for index in copies.indices where copies[index].readers.contains(where: { $0.user == user }) {
            copies[index].readers.removeAll { $0.user == user }
            changes.insert(.copy(copies[index].message))
        }
        for index in drafts.indices where drafts[index].posted != nil || drafts[index].slots != nil {
            drafts[index].posted?.readers.removeAll { $0.user == user }
            drafts[index].slots?.removeAll { $0.user == user }
            changes.insert(.draft(drafts[index].id))
        }
        link.fetched[user] = nil
        changePerson(user) {
            $0.hasNewIdentity = false
            $0.isVerified = false
            $0.mismatch = nil
            $0.answeredAt = [:]
        }
    }
}
