import RoostCore
import RoostRegisters

/// E-mail addresses and telephone numbers that several accounts take from each other at the same time. Some clients
/// vanish between two steps.
struct HandleLoad: Sendable {
    /// One account takes a handle.
    struct Reservation: Sendable {
        /// The index of the account.
        let claimant: Int
        let claim: HandleClaim
        let node: Int
        let begin: Instant
        /// The remaining steps.
        var machine: HandleReservation
        /// The next request, while the client waits before it sends it.
        var next: RegisterRequest?
        /// When it ended or its client vanished; `nil` while it may still have an effect.
        var end: Instant?
        /// The result that the client got.
        var outcome: HandleReservation.Outcome?

        var isTaken: Bool {
            if case .taken = outcome { true } else { false }
        }
    }

    /// A time in which an account certainly has a handle.
    struct Holding: Sendable {
        let reservation: Reservation
        /// `nil` for the end of the run.
        let end: Instant?

        func overlaps(_ other: Holding) -> Bool {
            guard let begin = reservation.end, let otherBegin = other.reservation.end else { return false }
            return begin < other.end ?? .distantFuture && otherBegin < end ?? .distantFuture
        }
    }

    /// Register requests with this token or a higher one belong to handles.
    static let firstToken: UInt64 = 1 << 42

    /// The accounts.
    var claimants: [UserName] = []
    /// The handles that they want.
    var handles: [Handle] = []
    var reservations: [Reservation] = []
    /// The operations that wait for an answer.
    var open: [Int] = []
    /// The values of the registers after all work is done; `nil` for a register that was not read yet.
    var values: [Address: [UInt8]] = [:]
    /// The register that is being read, and the token of the answer.
    var reading: (address: Address, token: UInt64)?

    /// Whether a request is planned or waits for an answer.
    var isBusy: Bool { !open.isEmpty || reservations.contains { $0.next != nil && $0.end == nil } }

    /// A node died: clients that waited for it have vanished, and their last requests may still take effect.
    mutating func nodeDied(_ node: Int) {
        open.removeAll { reservations[$0].node == node }
    }

    /// The times in which accounts certainly have the handles that were confirmed: from the confirmation until they
    /// begin to take another handle of the same kind. Nothing is certain if the account had another operation at the
    /// same time, or one without an answer.
    var holdings: [Holding] {
        reservations.compactMap { reservation in
            guard reservation.isTaken, let end = reservation.end else { return nil }
            let others = reservations.filter {
                $0.claimant == reservation.claimant && $0.claim.handle.kind == reservation.claim.handle.kind
                    && $0.claim != reservation.claim
            }
            let isAlone = others.allSatisfy { $0.begin >= end || $0.end.map { $0 <= reservation.begin } ?? false }
            guard isAlone else { return nil }
            return Holding(reservation: reservation, end: others.map(\.begin).filter { $0 >= end }.min())
        }
    }
}
