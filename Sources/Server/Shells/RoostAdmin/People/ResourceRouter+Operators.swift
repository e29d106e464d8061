import Hummingbird
import RoostCore

extension ResourceRouter {
    /// Creates the router of the admin port; the node adds its own resources. Operators create accounts without a
    /// limit.
    /// - Parameters:
    ///   - registers: stores accounts.
    ///   - passwords: hashes passwords.
    ///   - admission: creates accounts and links.
    /// - Returns: the router.
    public static func operators(
        registers: any RegisterService, passwords: any PasswordService, admission: Admission
    ) -> Router<ResourceContext> {
        let router = Router(context: ResourceContext.self, options: .autoGenerateHeadEndpoints)
        router.add(middleware: ErrorAnswerMiddleware(isForOperators: true))
        let check = PasswordCheck(passwords: passwords, limits: .none)
        let accounts = AccountResources(
            access: AccountAccess(registers: registers), passwords: check,
            linked: LinkedDevices(keys: KeyAccess(registers: registers), passwords: check), admission: admission)
        router.post("/admin/v1/users", use: accounts.createUserAsOperator)
        router.post("/admin/v1/users/:name/reset", use: PasswordResets(accounts: accounts).create)
        let invitations = InvitationResources(admission: admission, isForOperators: true)
        router.get("/admin/v1/invitations", use: invitations.list)
        router.post("/admin/v1/invitations", use: invitations.create)
        router.post("/admin/v1/invitations/:id/revoke", use: invitations.revoke)
        return router
    }
}
