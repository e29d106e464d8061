import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import RoostCore
import RoostRegisters
import RoostTransport
import Synchronization

/// `POST /v1/sso/logout`: the provider ends logins (OpenID Connect Back-Channel Logout 1.0).
package struct BackChannelLogout: ClientFeature {
    private static let searches: Atomic<Int> = Atomic(0)

    private let logins: SignOnLogins
    private let directory: AccountDirectory
    private let logger: Logger

    package init(logins: SignOnLogins, directory: AccountDirectory, logger: Logger) {
        (self.logins, self.directory, self.logger) = (logins, directory, logger)
    }

    package var routes: [Route] { [Route("/v1/sso/logout", [(.post, respond)])] }

    private var accounts: AccountAccess { logins.access.accounts }

    /// Section 2.8 demands 400 for every failure, and gives its body the form of OAuth.
    private func respond(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let form: [UInt8] = Array(try await request.body.collect(upTo: context.maxUploadSize).readableBytesView)
        do throws(Denial) {
            try await carryOut(try await order(in: form, from: .address(context.clientAddress.limitKey)))
            return Response(status: .ok, headers: [.cacheControl: "no-store"])
        } catch {
            let code: String = error.isDueToRequest ? "invalid_request" : "temporarily_unavailable"
            return try .uncached(
                ["error": code, "error_description": error.text], status: .badRequest, request, context)
        }
    }

    /// A valid token with a subject does not count against the address: a provider may end all sessions at once.
    private func order(in form: [UInt8], from client: LimitKey) async throws(Denial) -> SignOnLogout {
        let name: [UInt8] = Array("logout_token=".utf8)
        guard let field = form.split(separator: UInt8(ascii: "&")).first(where: { $0.starts(with: name) }),
            let token = RequestTarget.decoded(field.dropFirst(name.count))
        else { throw .badRequest("logout_token is missing") }
        if let wait = accounts.limits.wait(.lookup, client) { throw accounts.limits.refusal(.lookup, for: wait) }
        let logout: SignOnLogout
        do throws(SignOnFailure) {
            logout = try await logins.settings.provider.logout(token: String(decoding: token, as: UTF8.self))
        } catch {
            try accounts.limits.take(.lookup, client)
            throw .signOn(error)
        }
        if logout.person == nil { try accounts.limits.take(.lookup, client) }
        return logout
    }

    /// Detached, because a search must not run on an event loop, and the provider may hang up early.
    private func carryOut(_ logout: SignOnLogout) async throws(Denial) {
        do {
            try await Task.detached { try await end(logout) }.value
        } catch {
            let denial: Denial = error as? Denial ?? .internalError
            logger.warning("a logout by the provider has failed", metadata: ["reason": "\(denial.text)"])
            throw denial
        }
    }

    private func end(_ logout: SignOnLogout) async throws {
        guard let person = try await person(of: logout) else { return }
        var failure: (any Error)?
        for region in accounts.registers.everywhere {
            do {
                guard let user = try await logins.end(logout, of: person, in: region) else { continue }
                logger.info("the provider has ended a session", metadata: ["user": "\(user)"])
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
    }

    /// A session has no index, which would grow with each login. Without a subject, this reads the region's accounts.
    private func person(of logout: SignOnLogout) async throws -> String? {
        if let person = logout.person { return person }
        defer { Self.searches.subtract(1, ordering: .relaxed) }
        guard Self.searches.add(1, ordering: .relaxed).newValue <= 4 else { throw Denial.overloaded }
        guard let count = await directory.slotCount()?.value else { throw Denial.unavailable }
        for index in 0..<count {
            for (address, value) in try await directory.values(of: Slot(index))
            where address.storedKind == .signOnLedger {
                let noted: [SignOnLedger.Login] = try SignOnLedger.decode(value)?.logins ?? []
                if let login = noted.first(where: { $0.session == logout.session }) { return login.person }
            }
        }
        guard accounts.registers.otherRegions.isEmpty else {
            throw Denial.badRequest("the session may be in another region: the logout token needs sub")
        }
        return nil
    }
}
