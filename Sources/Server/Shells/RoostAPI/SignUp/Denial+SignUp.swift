import HTTPTypes
import RoostCore
import RoostTransport

/// The errors of sign-up and invitations.
extension ResourceError {
    static let signUpClosed = ResourceError(
        .forbidden, .signUpClosed, "sign-up is closed on this server: ask its operator for an account")
    static let nameLost = ResourceError(
        .forbidden, .signUpClosed, "sign-up is closed for this name while the server is repaired: ask its operator")
    /// Not a status from 500 on: clients and load balancers would take the node for broken.
    static let serverFull = ResourceError(
        .forbidden, .serverFull, "this server has no memory for new accounts: tell its operator, and try again later")
    static let invitationNeeded = ResourceError(
        .forbidden, .invitationNeeded, "sign-up on this server needs an invitation: ask for a link")
    static let passwordsOff = ResourceError(
        .forbidden, .passwordsOff, "this server takes no passwords: open it in a browser and use single sign-on")
    static let badInvitation = ResourceError(
        .forbidden, .badInvitation, "this invitation is incomplete or no longer valid: ask for a new one")
    static let invitationExpired = ResourceError(
        .forbidden, .badInvitation, "this invitation has expired: ask for a new one")
    static let invitationUsedUp = ResourceError(
        .forbidden, .badInvitation, "this invitation is used up: log in if you have used it, or ask for a new one")
    static let invitationsOff = ResourceError(
        .forbidden, .invitationsOff, "users cannot invite people to this server: ask its operator")
    static let tooManyInvitations = ResourceError(
        .conflict, .tooManyInvitations, "too many invitations are open: revoke one, or wait until one expires")
    static let unknownInvitation = ResourceError(
        .notFound, .unknownInvitation, "no such invitation: take its id from the list of invitations")

    static func linkNeeded(in group: Address) -> ResourceError {
        ResourceError(
            .forbidden, .badLink,
            "members of \(group) would give newcomers no keys: an admin of the group must open its link first")
    }
}
