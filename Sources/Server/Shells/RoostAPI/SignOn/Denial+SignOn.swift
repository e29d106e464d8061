import HTTPTypes
import RoostTransport

extension ResourceError {
    static let badTicket = ResourceError(
        .unauthorized, .signOnFailed, "this login is too old or is another account's: log in at the provider again")
    static let alreadyConnected = ResourceError(
        .conflict, .alreadyConnected, "this login at the provider already has an account: log in to that one")

    static func signOn(_ failure: SignOnFailure) -> ResourceError {
        switch failure {
        case .refused(let reason): ResourceError(.unauthorized, .signOnFailed, reason)
        case .unavailable:
            ResourceError(
                .serviceUnavailable, .unavailable, "the provider cannot be used: retry, or tell the operator",
                headers: [.retryAfter: "10"])
        }
    }
}
