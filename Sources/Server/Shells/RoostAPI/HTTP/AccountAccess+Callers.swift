import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// Finds out who has sent a request.
extension AccountAccess {
    /// Whose limit a change counts against.
    public enum Share {
        /// The usual share.
        case account
        /// For the requests that lock a thief out: a stolen device can use up the share of the account.
        case device
    }

    /// The caller by the request's token, if the account is active.
    public func caller(of request: Request, share: Share = .account) async throws(Denial) -> Caller {
        let caller = try await bearer(of: request, share: share)
        switch caller.account.state {
        case .active: return caller
        case .disabled: throw .accountDisabled
        case .closing, .deleted: throw .unauthenticated
        }
    }

    /// The caller by the request's token, whatever the account's state.
    func bearer(of request: Request, share: Share = .account) async throws(Denial) -> Caller {
        guard let token = AccountAccess.token(of: request), let account = try await account(named: token.user),
            account.isToken(token)
        else { throw .unauthenticated }
        let hasWaited: Bool = try await RequestTurns.current?.take(for: account.name) ?? false
        if request.method != .get, request.method != .head {
            try limits.take(.change, share == .account ? .account(account.name) : .device(account.name, token.device))
        }
        let caller: Caller = Caller(account: account, device: token.device)
        return hasWaited ? try await renewed(caller) : caller
    }

    /// The caller with its present account. Slow work, such as a password's hash, can outlast a login.
    func renewed(_ caller: Caller) async throws(Denial) -> Caller {
        guard let account = try await account(named: caller.name),
            account.tokenMark(of: caller.device) == caller.account.tokenMark(of: caller.device)
        else { throw .unauthenticated }
        return Caller(account: account, device: caller.device)
    }

    /// The request's token, not checked yet.
    static func token(of request: Request) -> AccessToken? {
        UpgradeRequest.bearerToken(in: request.headers[.authorization]).flatMap { AccessToken($0) }
    }
}
