import RoostCore
import RoostTransport

/// The errors of sign-up and invitations.
extension Denial {
    static let signUpClosed = Denial(
        .forbidden, .signUpClosed, "sign-up is closed on this server: ask its operator for an account")
    static let nameLost = Denial(
        .forbidden, .signUpClosed, "sign-up is closed for this name while the server is repaired: ask its operator")
    static let nameStranded = Denial(
        .conflict, .nameTaken,
        "this name went with a region that was given up, and stays taken until an operator releases it"
            + " or accepts its loss")
    /// Not a failure of the cluster: clients and load balancers would take the node for broken.
    static let serverFull = Denial(
        .forbidden, .serverFull, "this server has no memory for new accounts: tell its operator, and try again later")
    static let invitationNeeded = Denial(
        .forbidden, .invitationNeeded, "sign-up on this server needs an invitation: ask for a link")
    static let passwordsOff = Denial(
        .forbidden, .passwordsOff, "this server takes no passwords: open it in a browser and use single sign-on")
    static let badInvitation = Denial(
        .forbidden, .badInvitation, "this invitation is incomplete or no longer valid: ask for a new one")
    static let invitationExpired = Denial(.forbidden, .badInvitation, "this invitation has expired: ask for a new one")
    static let invitationUsedUp = Denial(
        .forbidden, .badInvitation, "this invitation is used up: log in if you have used it, or ask for a new one")
    static let invitationsOff = Denial(
        .forbidden, .invitationsOff, "users cannot invite people to this server: ask its operator")
    static let tooManyInvitations = Denial(
        .conflict, .tooManyInvitations, "too many invitations are open: revoke one, or wait until one expires")
    static let unknownInvitation = Denial(
        .missing, .unknownInvitation, "no such invitation: take its id from the list of invitations")

    static func linkNeeded(in group: Address) -> Denial {
        Denial(
            .forbidden, .badLink,
            "members of \(group) would give newcomers no keys: an admin of the group must open its link first")
    }
}
