import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// `PUT /v1/me/sso` and `PUT /v1/me/app-login`: ties the person of a ticket to the caller's account. An app's person
/// only returns to the account that the app has made.
struct TieResources: Sendable {
    private let source: SignOnTicket.Source
    private let access: SignOnAccess
    private let passwords: PasswordCheck

    private struct NewConnection: Decodable {
        let ticket: String
        let password: String
    }

    init(_ source: SignOnTicket.Source, access: SignOnAccess, passwords: PasswordCheck) {
        (self.source, self.access, self.passwords) = (source, access, passwords)
    }

    func connect(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request, share: .device)
        let body = try await RequestBody.decode(NewConnection.self, request, context)
        guard let ticket = SignOnTicket(body.ticket), ticket.source == source else {
            throw Denial.badTicket(of: source)
        }
        try await passwords.allow([.connectSignOn], to: caller, password: body.password)
        let visit: SignOnVisit = try await access.visit(of: ticket, mustBeFresh: true)
        let salt: Data = Data(caller.account.password.salt)
        let own: Account? = try await access.ownAccount(of: visit, named: caller.name)
        // Otherwise a customer's login would keep an account open that the provider has given up.
        guard own != nil || source == .provider else { throw Denial.badTicket(of: source) }
        try await access.replace(
            visit.tie, with: .init(user: caller.name.text, salt: salt, heldUntil: 0), of: visit.key)
        try await access.note(visit, at: caller.account, salt: salt)
        if let mark = caller.account.tokenMark(of: caller.device) {
            try await access.ledgers.update(of: caller.account) { $0.addLogin(tokenMark: mark, by: visit, to: $1) }
        }
        return Response(status: .noContent)
    }
}
