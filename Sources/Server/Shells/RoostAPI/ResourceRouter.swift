import Hummingbird
import RoostCore
import RoostTransport

/// Builds the router of the client port. The body of every error response is an `ErrorAnswer`.
public enum ResourceRouter {
    /// Creates the router with the features of accounts, keys, groups and mailboxes, and with `others`.
    package static func make(
        admission: Admission, mailboxes: any MailboxService, media: (any MediaService)?, push: any PushProvider,
        departures: [any AccountDeparture], signOn: SignOn? = nil, app: (any AppLoginProvider)? = nil,
        allowedOrigins: AllowedOrigins, others: [any ClientFeature]
    ) -> Router<ResourceContext> {
        let (access, groups): (AccountAccess, GroupAccess) = (admission.access, admission.groups)
        let accounts = AccountResources(admission: admission, signOn: signOn, hasApp: app != nil)
        let (check, linked): (PasswordCheck, LinkedDevices) = (accounts.passwords, accounts.linked)
        let keys: KeyAccess = linked.keys
        let avatars = AvatarKeeping(media: media, access: access)
        var features: [any ClientFeature] = [
            OpenAPIFile.client,
            SignUpResources(admission: admission),
            KnownClusterResources(registers: access.registers),
            InvitationResources(admission: admission, isForOperators: false),
            PasswordResets(accounts: accounts),
            accounts,
            LookupResources(access: access),
            ProfileResources(
                access: access, passwords: check, avatars: avatars,
                ending: AccountDeletion(registers: access.registers, media: media, departures: departures)),
            DeviceResources(access: access, linked: linked),
            PeopleResources(access: access, mailboxes: mailboxes),
            // A gateway that is older than the app's login expects a device in each event.
            KeyResources(access: access, keys: keys, passwords: check, push: app == nil ? nil : push),
            LinkResources(access: access, keys: keys),
            GroupResources(access: groups, avatars: avatars),
            GroupMemberResources(access: groups),
            RequestResources(access: access, groups: groups, mailboxes: mailboxes),
            MailboxResources(access: access, groups: groups, mailboxes: mailboxes),
            SignedPasswords(access: access, keys: keys, passwords: check),
            PushResources(access: access, linked: linked, provider: push),
        ]
        if let signOn = SignOnResources(passwords: check, admission: admission) { features.append(signOn) }
        if let app, let tickets = check.signOn {
            features.append(AppLoginResources(app: app, access: tickets, passwords: check, admission: admission))
        }
        if let media {
            let transfers = TransferShares()
            features += [
                ChatBackupResources(access: access, keys: keys, media: media),
                MediaResources(access: access, media: media, transfers: transfers),
                UploadResources(access: access, media: media, transfers: transfers),
            ]
        }
        let router = Router(context: ResourceContext.self, options: .autoGenerateHeadEndpoints)
        router.add(middleware: HeadMiddleware())
        router.add(middleware: OriginMiddleware(allowed: allowedOrigins))
        router.add(middleware: TusMiddleware())
        router.add(middleware: ErrorAnswerMiddleware(isForOperators: false))
        router.add(middleware: ClientAddressMiddleware())
        Route.add((features + others).flatMap(\.routes), to: router)
        return router
    }
}
