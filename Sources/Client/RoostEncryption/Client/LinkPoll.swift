import RoostCore

/// The questions of a new device for the old one's answer, on one connection.
struct LinkPoll: Equatable, Sendable {
    enum Outcome {
        case waits
        case offered
        case answered(tag: [UInt8])
        /// The nodes no longer show the request. An old device may have taken the code at the last moment.
        case ended(kept: Linking)
    }

    private static let pause: TimeSpan = .seconds(1)

    /// Whether the nodes have the request.
    private var isOffered: Bool = false
    private var nextAt: WallTime = 0
    /// When no old device had answered yet; 0 if this connection has never seen that.
    private var unansweredAt: WallTime = 0

    /// The code to show.
    mutating func start(after last: Linking?, _ keys: KeyStore, now: WallTime, random: inout some Randomness) -> Linking
    {
        (isOffered, nextAt) = (false, 0)
        if let last, last.isNeeded(by: keys, now: now) { return last }
        unansweredAt = now
        return Linking(code: LinkCode(random: &random), startedAt: now)
    }

    mutating func next(for linking: Linking, _ keys: KeyStore, now: WallTime) -> EncryptedSession.Request? {
        guard linking.answer == nil, now >= nextAt, isOffered || linking.isNeeded(by: keys, now: now) else {
            return nil
        }
        nextAt = .highest
        if isOffered { return .fetchLink }
        return .requestLink(keys: keys.own.keys.bytes, tag: linking.code.request(from: keys.own.party))
    }

    mutating func take(_ answer: EncryptedSession.Answer, for linking: Linking, _ keys: KeyStore, now: WallTime)
        -> Outcome
    {
        nextAt = now + LinkPoll.pause
        switch answer {
        case .done:
            isOffered = true
            return .offered
        case .link(keys.own.device, _, _, let tag?): return .answered(tag: tag)
        case .link(keys.own.device, _, _, nil) where linking.isNeeded(by: keys, now: now):
            unansweredAt = now
            return .waits
        case .unavailable, .refused("RATE_LIMITED", _): return .waits
        default:
            isOffered = false
            if keys.isAdded { nextAt = .highest }
            return .ended(kept: Linking(code: linking.code, startedAt: 0))
        }
    }

    /// Whether senders may have given up waiting for this device's first prekey.
    func wasAway(now: WallTime) -> Bool { now.since(unansweredAt) >= EncryptedSession.newDeviceTimeout }
}

extension Linking {
    /// An old device can take the code for a while. Once it has, only the code makes the chain trusted.
    fileprivate func isNeeded(by keys: KeyStore, now: WallTime) -> Bool {
        answer != nil || keys.isAdded || now.since(startedAt) < LinkCode.lifetime
    }
}
