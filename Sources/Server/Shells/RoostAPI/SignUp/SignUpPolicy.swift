import RoostRegisters

/// Who may create an account. The cases are ordered from the widest to the strictest.
public enum SignUpMode: String, Codable, CaseIterable, Sendable {
    /// Everybody.
    case open
    /// People with an invitation.
    case invitation
    /// Nobody but operators.
    case closed

    package func isStricter(than other: SignUpMode) -> Bool {
        self != other && (self == .closed || other == .open)
    }
}

/// What operators have decided about sign-up.
struct SignUpPolicy: ClusterRecord {
    static let kind: StoredKind = .signUp

    /// `nil` leaves the mode to each node's setting.
    var mode: SignUpMode?
    var usersInvite = false
}
