import RoostCore
import RoostTransport

extension Denial {
    static let providerNeeded: Denial = Denial(
        .forbidden, .passwordsOff, "your password works again after you have used single sign-on in a browser")
    static let ticketConfirmsNothing: Denial = Denial(
        .forbidden, .badRequest, "this step needs your password: if you have none, ask the operators for a link")
    static let appAccountInDoubt: Denial = Denial(
        .unavailable, .unavailable,
        "this person's account may be among lost data: an operator must restore it or accept the loss (roost losses)",
        retryS: 60)

    static func badTicket(of source: SignOnTicket.Source) -> Denial {
        let advice: String =
            source == .app
            ? "get a new ticket. In place of the current password, its token needs auth_time"
            : "log in at the provider again"
        return Denial(.unproven, .signOnFailed, "this login is too old or is another account's: \(advice)")
    }

    static func alreadyConnected(to user: String) -> Denial {
        Denial(
            .conflict, .alreadyConnected,
            "this login at the provider has the account \(user). After a new password, connect it again in that "
                + "account's settings. If you cannot log in there, ask the operators for a link")
    }

    static func fixedName(_ name: String?) -> Denial {
        guard let name, UserName(name) != nil else {
            return .badRequest("the provider gives no user name for you: tell the operators")
        }
        return .badRequest("the provider decides your user name: it is \(name)")
    }

    static func signOn(_ failure: SignOnFailure) -> Denial {
        switch failure {
        case .refused(let reason): Denial(.unproven, .signOnFailed, reason)
        case .unavailable:
            Denial(.unavailable, .unavailable, "the provider cannot be used: retry, or tell the operator", retryS: 10)
        }
    }
}
