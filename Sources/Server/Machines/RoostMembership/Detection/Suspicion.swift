import RoostCore

/// A running suspicion (Lifeguard, section IV-B). The more members accuse independently, the sooner the suspect is
/// declared dead: after `max` with one accuser, down to `min` with `1 + confirmationsExpected`.
///
/// The timeout is max(Min, Max − (Max − Min) · log(C + 1) / log(K + 1)).
struct Suspicion: Sendable {
    let suspect: NodeID
    private var begun: Instant
    private let timeoutMin: TimeSpan
    private let timeoutMax: TimeSpan
    private let confirmationsExpected: Int
    /// The accusers; the first one started the suspicion.
    private(set) var accusers: [NodeID]

    /// - Parameters:
    ///   - suspect: the node that did not answer.
    ///   - accuser: the node that it did not answer.
    ///   - members: the number of present nodes, including this one and the suspect.
    ///   - settings: the multipliers.
    ///   - now: the start of the suspicion.
    init(suspect: NodeID, accuser: NodeID, members: Int, settings: MembershipSettings, now: Instant) {
        self.suspect = suspect
        begun = now
        accusers = [accuser]
        let scale = max(BinaryLogarithm.ofTen, BinaryLogarithm.of(members))
        let least = settings.probeInterval * UInt64(settings.suspicionMultiplier)
        timeoutMin = TimeSpan(nanoseconds: least.nanoseconds / BinaryLogarithm.ofTen * scale)
        timeoutMax = timeoutMin * UInt64(settings.suspicionMaxMultiplier)
        // Do not wait for confirmations that no other node could give.
        let others = members - 2
        confirmationsExpected = others < settings.suspicionConfirmations ? 0 : settings.suspicionConfirmations
    }

    /// When the suspect is declared dead.
    var deadline: Instant {
        guard confirmationsExpected > 0 else { return begun + timeoutMin }
        let confirmations = min(accusers.count - 1, confirmationsExpected)
        let shortening =
            (timeoutMax.nanoseconds - timeoutMin.nanoseconds)
            / BinaryLogarithm.of(confirmationsExpected + 1) * BinaryLogarithm.of(confirmations + 1)
        return begun + max(timeoutMin, TimeSpan(nanoseconds: timeoutMax.nanoseconds - shortening))
    }

    /// Adds an accuser. Returns false when it is already known, or when there are enough.
    mutating func confirm(by accuser: NodeID) -> Bool {
        guard accusers.count <= confirmationsExpected, !accusers.contains(accuser) else { return false }
        accusers.append(accuser)
        return true
    }

    /// Extends the suspicion after this process was suspended: the suspect could not refute it in that time.
    mutating func postpone(by span: TimeSpan) {
        begun = begun + span
    }
}
