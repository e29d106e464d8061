import RoostTransport

extension Denial {
    static let badTicket = Denial(
        .unproven, .signOnFailed, "this login is too old or is another account's: log in at the provider again")
    static let alreadyConnected = Denial(
        .conflict, .alreadyConnected, "this login at the provider already has an account: log in to that one")

    static func signOn(_ failure: SignOnFailure) -> Denial {
        switch failure {
        case .refused(let reason): Denial(.unproven, .signOnFailed, reason)
        case .unavailable:
            Denial(.unavailable, .unavailable, "the provider cannot be used: retry, or tell the operator", retryS: 10)
        }
    }
}
