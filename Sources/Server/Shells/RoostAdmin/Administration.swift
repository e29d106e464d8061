import Hummingbird
import Logging
import RoostAPI
import RoostOverview
import RoostSettings
import ServiceLifecycle

/// The features of the admin port, joined to a node.
package struct Administration {
    /// The parts that the resources for clients and for operators share.
    package struct Accounts {
        let admission: Admission
        let directory: AccountDirectory
        let mailboxes: any MailboxService
        let deletion: AccountDeletion

        package init(
            admission: Admission, directory: AccountDirectory, mailboxes: any MailboxService, deletion: AccountDeletion
        ) {
            (self.admission, self.directory) = (admission, directory)
            (self.mailboxes, self.deletion) = (mailboxes, deletion)
        }
    }

    package let router = Router(context: ResourceContext.self, options: .autoGenerateHeadEndpoints)
    /// The work in the background. It must end before the shards stop.
    package private(set) var services: [any Service] = []

    /// `measure` gives this node's part of the overview.
    package init(
        _ settings: NodeSettings, port: AdminPort, accounts: Accounts, losses: LossExchange, drain: any Draining,
        measure: @escaping @Sendable () async -> NodeContribution, logger: Logger
    ) {
        let (control, admission): (any NodeControl, Admission) = (losses.control, accounts.admission)
        let registers: any RegisterService = control.registers
        router.add(middleware: ErrorAnswerMiddleware(isForOperators: true))
        let lostAccounts = LostAccounts(admission: admission, mailboxes: accounts.mailboxes, control: control)
        let regionLoss = RegionLoss(accounts: lostAccounts, exchange: losses)
        let restoration = RestorationResources(control: control, accounts: accounts.directory, loss: regionLoss)
        let desk = RegionDesk(restoration: restoration)
        let signUps = RegionSignUps(control: control, admission: admission, logger: logger)
        let generations = GenerationWatch(desk: desk, logger: logger)
        let closer = RegionCloser(accounts: lostAccounts, losses: losses)
        let backlogs: BacklogSearch = BacklogSearch(control: control, accounts: lostAccounts)
        let regions = RegionResources(desk: desk, signUps: signUps, closer: closer, backlogs: backlogs)
        let notes = ClusterNotes(registers: registers, audit: port.audit)
        let surveyor = ClusterSurveyor(
            notes: notes, losses: losses, generations: generations, signUps: signUps, measure: measure)
        let causes: CauseFinder = CauseFinder(surveyor: surveyor)
        router.add(middleware: causes)
        services = [losses]
        add([
            AdmissionAdminResources(
                admission: admission, members: KnownReleases(control: control), directory: accounts.directory,
                lost: lostAccounts, forgetAbroad: regions.forgetAbroad),
            AccountEditResources(admission: admission, causes: causes),
            ResetLinkResources(admission: admission, control: control),
            RingResources(control: control, surveyor: surveyor),
            UpgradeResources(control: control),
            DrainResources(drain: drain, control: control),
            restoration,
            RestoredLosses(exchange: losses), OlderCopyResource(exchange: losses),
            RestoredSeams(control: control, accounts: lostAccounts, loss: regionLoss),
            regions,
            regions.desk,
            signUps,
            generations,
            UserAdminResources(control: control, ending: accounts.deletion),
            GroupAdminResources(control: control, accounts: lostAccounts),
            OversightResources(registers: registers, directory: accounts.directory),
            LossResources(exchange: losses, accounts: lostAccounts, logger: logger),
            SettingsResources(settings: settings),
            OpenAPIResource(),
            AuditResources(audit: port.audit, store: AuditStore(registers: registers)),
            ReadTokenResources(copy: port.readToken, control: control),
            // A restore leaves its stamp before the cluster opens.
            BackupStamps(registers: control.registers(isGated: false), notes: notes),
            OverviewResources(notes: notes, surveyor: surveyor, logger: logger),
            JoinDesk(settings, control: control, logger: logger),
        ])
    }

    package mutating func add(_ features: [any AdminFeature]) {
        for feature in features { feature.add(to: router) }
        services += features.compactMap { $0 as? any Service }
    }
}
