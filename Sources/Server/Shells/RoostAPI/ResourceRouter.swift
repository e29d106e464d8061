import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// Builds the router for a node's HTTP resources.
public enum ResourceRouter {
    /// Answers one method of one path.
    public typealias Handler = @Sendable (Request, ResourceContext) async throws -> Response

    private static let methods: [HTTPRequest.Method] = [.get, .head, .post, .put, .delete, .patch, .options, .trace]

    /// Creates the router. The body of every error response is an ``ErrorAnswer``.
    /// - Parameters:
    ///   - registers: stores accounts.
    ///   - mailboxes: stores messages.
    ///   - passwords: hashes passwords.
    ///   - health: the node's health.
    ///   - limits: the rate limits.
    ///   - groupMembersMax: the member limit of a group, `Limits.groupMembersMax` or less.
    ///   - media: stores files; `nil` for a node without them.
    ///   - push: sends push notifications; `nil` for a node without them.
    ///   - departures: the cleanup steps before an account is deleted.
    ///   - allowedOrigins: the web pages of other origins that may use the resources.
    ///   - servesWeb: whether `/` opens the browser client.
    ///   - admission: decides who gets an account; `nil` for the default settings.
    ///   - signOn: single sign-on; `nil` for a node without it.
    /// - Returns: the router.
    public static func make(
        registers: any RegisterService, mailboxes: any MailboxService, passwords: any PasswordService,
        health: any HealthService, limits: RequestLimits = RequestLimits(),
        groupMembersMax: Int = Limits.groupMembersMax, media: (any MediaService)? = nil,
        push: (any PushProvider)? = nil, departures: [any AccountDeparture] = [],
        allowedOrigins: AllowedOrigins = AllowedOrigins(), servesWeb: Bool = true, admission: Admission? = nil,
        signOn: SignOn? = nil
    ) -> Router<ResourceContext> {
        let router = Router(context: ResourceContext.self, options: .autoGenerateHeadEndpoints)
        router.add(middleware: HeadMiddleware())
        router.add(middleware: OriginMiddleware(allowed: allowedOrigins))
        router.add(middleware: TusMiddleware())
        router.add(middleware: ErrorAnswerMiddleware())
        router.add(middleware: ClientAddressMiddleware())
        let access = AccountAccess(registers: registers, limits: limits)
        let check = PasswordCheck(
            passwords: passwords, limits: limits, signOn: signOn.map { SignOnAccess(settings: $0, accounts: access) })
        let avatars = AvatarKeeping(media: media)
        let keys = KeyAccess(registers: registers)
        let linked = LinkedDevices(keys: keys, passwords: check)
        let admission = admission ?? Admission(registers: registers, passwords: passwords, limits: limits)
        let accounts = AccountResources(access: access, passwords: check, linked: linked, admission: admission)
        addSignUp(accounts, to: router)
        SignOnResources(passwords: check, admission: admission)?.add(to: router)
        let lookups = LookupResources(access: access, limits: limits)
        add("/v1/users", [(.post, accounts.createUser), (.get, lookups.byHandle)], to: router)
        add("/v1/users/:name", [(.get, lookups.byName)], to: router)
        add("/v1/sessions", [(.post, accounts.createSession), (.delete, accounts.deleteSession)], to: router)
        addOwn(
            ProfileResources(
                access: access, passwords: check, limits: limits, avatars: avatars,
                ending: AccountDeletion(registers: registers, media: media, departures: departures)),
            DeviceResources(access: access, linked: linked),
            PeopleResources(access: access, mailboxes: mailboxes, limits: limits), to: router)
        addKeys(KeyResources(access: access, keys: keys, passwords: check, limits: limits), to: router)
        let groups = GroupAccess(accounts: access, passwords: passwords, membersMax: groupMembersMax)
        addGroups(groups, limits, avatars, to: router)
        let own = MailboxResources(access: access, groups: groups, mailboxes: mailboxes, limits: limits)
        let requests = RequestResources(access: access, groups: groups, mailboxes: mailboxes, limits: limits)
        add("/v1/requests", [(.get, requests.list)], to: router)
        add(
            "/v1/requests/:from", [(.get, requests.show), (.put, requests.accept), (.delete, requests.decline)],
            to: router)
        add("/v1/unread", [(.get, own.unread)], to: router)
        add("/v1/messages/:id", [(.get, own.message)], to: router)
        add("/v1/conversations/:name", [(.delete, own.erase)], to: router)
        add("/v1/recovery", [(.post, SignedPasswords(access: access, keys: keys, passwords: check).set)], to: router)
        if let backups = media.map({ ChatBackupResources(access: access, keys: keys, media: $0) }) {
            add("/v1/me/backup", [(.get, backups.read), (.patch, backups.change)], to: router)
        }
        if let media { addMedia(access, media, to: router) }
        if let push = push.map({ PushResources(access: access, linked: linked, provider: $0) }) {
            add("/v1/push/key", [(.get, push.key)], to: router)
            add("/v1/devices/:device/push", [(.get, push.read), (.put, push.put), (.delete, push.remove)], to: router)
        }
        let health = HealthResources(health: health)
        add("/livez", [(.get, health.check)], to: router)
        add("/readyz", [(.get, health.check)], to: router)
        if servesWeb {
            for file in WebFile.all {
                add(RouterPath(file.path), [(.get, WebFileResource(file: file).read)], to: router)
            }
        }
        return router
    }

    private static func addSignUp(_ accounts: AccountResources, to router: Router<ResourceContext>) {
        let signUp = SignUpResources(admission: accounts.admission)
        let invitations = InvitationResources(admission: accounts.admission, isForOperators: false)
        add("/v1/sign-up", [(.get, signUp.read)], to: router)
        add("/v1/sign-up/invitation", [(.post, signUp.greet)], to: router)
        add("/v1/invitations", [(.get, invitations.list), (.post, invitations.create)], to: router)
        add("/v1/invitations/:id", [(.delete, invitations.revoke)], to: router)
        add("/v1/password-reset", [(.post, PasswordResets(accounts: accounts).use)], to: router)
    }

    /// Adds the resources of the caller's own data.
    private static func addOwn(
        _ profile: ProfileResources, _ devices: DeviceResources, _ people: PeopleResources,
        to router: Router<ResourceContext>
    ) {
        add("/v1/me", [(.get, profile.read), (.patch, profile.edit), (.delete, profile.delete)], to: router)
        add("/v1/me/email", [(.put, profile.putEmail), (.delete, profile.dropEmail)], to: router)
        add("/v1/me/mobile", [(.put, profile.putMobile), (.delete, profile.dropMobile)], to: router)
        add("/v1/me/password", [(.put, profile.putPassword)], to: router)
        add("/v1/devices", [(.get, devices.list)], to: router)
        add("/v1/devices/:device", [(.patch, devices.rename), (.delete, devices.remove)], to: router)
        add("/v1/contacts", [(.get, people.contacts)], to: router)
        add("/v1/contacts/:name", [(.put, people.addContact), (.delete, people.removeContact)], to: router)
        add("/v1/blocks", [(.get, people.blocked)], to: router)
        add("/v1/blocks/:name", [(.put, people.block), (.delete, people.unblock)], to: router)
    }

    private static func addKeys(_ keys: KeyResources, to router: Router<ResourceContext>) {
        add("/v1/users/:name/keys", [(.get, keys.read)], to: router)
        add("/v1/keys", [(.post, keys.readMany)], to: router)
        add("/v1/me/keys/:n", [(.put, keys.append)], to: router)
        add("/v1/me/identity", [(.post, keys.restart)], to: router)
        add("/v1/me/prekey", [(.put, keys.putPrekey)], to: router)
        let links = LinkResources(access: keys.access, keys: keys.keys, limits: keys.limits)
        add("/v1/me/link", [(.get, links.read), (.put, links.put)], to: router)
    }

    private static func addMedia(
        _ access: AccountAccess, _ media: any MediaService, to router: Router<ResourceContext>
    ) {
        let transfers = TransferShares()
        let uploads = UploadResources(access: access, media: media, transfers: transfers)
        let files = MediaResources(access: access, media: media, transfers: transfers)
        addOverridable(
            "/v1/media", [(.get, files.limits), (.post, uploads.create), (.options, uploads.describe)], to: router)
        addOverridable(
            "/v1/media/uploads/:upload",
            [(.head, uploads.status), (.patch, uploads.append), (.delete, uploads.end)], to: router)
        add("/v1/media/:id", [(.get, files.read), (.delete, files.delete)], to: router)
        add("/v1/media/:id/link", [(.post, files.link)], to: router)
    }

    private static func addGroups(
        _ access: GroupAccess, _ limits: RequestLimits, _ avatars: AvatarKeeping, to router: Router<ResourceContext>
    ) {
        let groups = GroupResources(access: access, limits: limits, avatars: avatars)
        let members = GroupMemberResources(access: access)
        add("/v1/groups", [(.post, groups.create), (.get, groups.list)], to: router)
        add("/v1/groups/:group", [(.get, groups.show), (.patch, groups.edit)], to: router)
        add("/v1/groups/:group/dissolve", [(.post, groups.dissolve)], to: router)
        add("/v1/groups/:group/hand-over", [(.post, groups.handOver)], to: router)
        add("/v1/groups/:group/members", [(.post, members.add)], to: router)
        add(
            "/v1/groups/:group/members/:name", [(.put, members.addOne), (.delete, members.remove)], to: router)
        add("/v1/groups/:group/invitations/:name", [(.delete, members.withdraw)], to: router)
        add("/v1/groups/:group/admins/:name", [(.put, members.promote), (.delete, members.demote)], to: router)
        add("/v1/groups/:group/link", [(.post, members.makeLink), (.delete, members.revokeLink)], to: router)
        add("/v1/groups/:group/preview", [(.post, groups.preview)], to: router)
        add("/v1/groups/:group/join", [(.post, members.join)], to: router)
    }

    /// Adds one path. Methods that it does not support get 405.
    public static func add(
        _ path: RouterPath, _ handlers: [(HTTPRequest.Method, Handler)], to router: Router<ResourceContext>
    ) {
        var allowed = handlers.map(\.0)
        // The router answers HEAD by itself wherever there is a GET.
        if allowed.contains(.get) { allowed.append(.head) }
        for (method, handler) in handlers {
            router.on(path, method: method, use: handler)
        }
        let refusal = refusal(at: path, allowed: allowed)
        for method in methods where !allowed.contains(method) {
            router.on(path, method: method) { _, _ -> Response in throw refusal }
        }
    }

    /// Adds a path of TUS, where `X-HTTP-Method-Override` replaces the request's method.
    private static func addOverridable(
        _ path: RouterPath, _ handlers: [(HTTPRequest.Method, Handler)], to router: Router<ResourceContext>
    ) {
        let all = handlers + handlers.filter { $0.0 == .get }.map { (HTTPRequest.Method.head, $0.1) }
        let refusal = refusal(at: path, allowed: all.map(\.0))
        for method in methods {
            router.on(path, method: method) { request, context -> Response in
                let name = request.headers[.methodOverride] ?? method.rawValue
                guard let (meant, handler) = all.first(where: { $0.0.rawValue == name }) else { throw refusal }
                // Rate limits depend on the method.
                var head = request.head
                head.method = meant
                return try await handler(meant == method ? request : Request(head: head, body: request.body), context)
            }
        }
    }

    private static func refusal(at path: RouterPath, allowed: [HTTPRequest.Method]) -> ResourceError {
        let allow = allowed.map(\.rawValue).joined(separator: ", ")
        return ResourceError(
            .methodNotAllowed, .methodNotAllowed, "\(path) takes \(allow) only", headers: [.allow: allow])
    }
}
