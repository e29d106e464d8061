import Hummingbird
import Logging
import NIOCore
import RoostCore
import RoostOverview
import RoostRing
import RoostTransport

/// Joins a node's parts to the HTTP resources of its client port and its admin port.
struct NodeRoutes {
    let clients: Router<ResourceContext>
    let admin: Router<ResourceContext>
    let drain: ClientDrain
    private let auditing: Task<Void, any Error>
    private let seeding: Task<Void, any Error>
    private let sharingLosses: [Task<Void, any Error>]
    private let measuring: RepeatedTask

    init(
        _ settings: NodeSettings, registers: ShardRegisters, media: MediaGateway, push: PushShell, health: NodeHealth,
        counters: NodeCounters, metrics: NodeMetrics, operators: AdminPort, losses: LossExchange, logger: Logger
    ) throws {
        let control: ControlShell = registers.control
        let mailboxes = ShardMailboxes(shards: registers.shards)
        let passwords = PasswordHasher(
            atOnce: PasswordHasher.atOnce(memoryBytes: settings.memoryLimitBytes, cost: settings.passwordCost),
            cost: settings.passwordCost, messages: { counters.messagesReceived })
        let limits = RequestLimits(settings.rates.requests) { counters.requestLimited($0) }
        let departures: [GroupDeparture] = [GroupDeparture(registers: registers, passwords: passwords)]
        let accounts = AccountDirectory(registers: registers, mailboxes: mailboxes) {
            await control.record()?.slotCount
        }
        var admission = Admission(
            registers: registers, passwords: passwords, limits: limits,
            defaultMode: SignUpMode(rawValue: settings.signUp) ?? .closed, takesPasswords: !settings.oidc.isOnlyLogin,
            publicURL: settings.publicURL, groupMembersMax: settings.conversations.groupMembers)
        admission.onCreated = accounts.noteCreation
        admission.hasRoom = { await control.hasRoomForAccounts() }
        admission.isLost = LostNames(losses).contains
        admission.hasOpenLoss = { [losses] in await losses.openLosses().contains(where: \.lost.mayUndoChanges) }
        measuring = control.watchMemory(limitBytes: settings.memoryLimitBytes)

        let files = RegionalMedia(media, control: control)
        clients = ResourceRouter.make(
            registers: registers, mailboxes: mailboxes, passwords: passwords, health: health, limits: limits,
            groupMembersMax: settings.conversations.groupMembers, media: files, push: push, departures: departures,
            allowedOrigins: settings.access.allowedOrigins, servesWeb: settings.access.servesWeb, admission: admission,
            signOn: try SignOn(settings, logger: logger))
        CallResources(registers: registers, logins: try settings.relay.open()).add(to: clients)

        admin = ResourceRouter.operators(registers: registers, passwords: passwords, admission: admission)
        let cluster = AdminResources(control: control, metrics: metrics)
        cluster.add(to: admin)
        drain = ClientDrain(node: settings.name, shards: registers.shards, health: health, logger: logger)
        DrainResources(drain: drain, control: control, questions: control.questions).add(to: admin)
        let restoration = RestorationResources(admin: cluster, registers: registers, accounts: accounts)
        restoration.add(to: admin)
        RestoredLosses(exchange: losses).add(to: admin)
        let regions = RegionResources(desk: RegionDesk(restoration: restoration, calls: control.regionCalls))
        regions.add(to: admin)
        seeding = regions.desk.start()
        AccountRelay(mailboxes: mailboxes, control: control).add(to: admin)
        FileBackupResources(control: control, media: media).add(to: admin)
        UserAdminResources(
            registers: registers, ending: AccountDeletion(registers: registers, media: files, departures: departures),
            control: control, shards: registers.shards
        ).add(to: admin)
        GroupAdminResources(registers: registers).add(to: admin)
        let lostAccounts = LostAccounts(admission: admission, mailboxes: mailboxes, control: control)
        let lossResources = LossResources(exchange: losses, accounts: lostAccounts)
        lossResources.add(to: admin)
        sharingLosses = losses.start() + [lossResources.acceptLostOwners(logger: logger)]
        SettingsResources(settings: settings).add(to: admin)
        AdmissionAdminResources(
            admission: admission, members: KnownReleases(control: control), directory: accounts,
            forgetAbroad: regions.forgetAbroad
        ).add(to: admin)
        auditing = OversightResources(
            registers: registers, directory: accounts, admission: admission, audit: operators.audit, limits: limits,
            logger: logger
        ).start(clients: clients, admin: admin)
    }

    /// Ends the work that the resources do in the background.
    func stop() {
        auditing.cancel()
        seeding.cancel()
        measuring.cancel()
        for task in sharingLosses { task.cancel() }
    }
}
