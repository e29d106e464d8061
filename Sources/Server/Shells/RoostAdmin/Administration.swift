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
        let passwords: any PasswordService
        let directory: AccountDirectory
        let mailboxes: any MailboxService
        let deletion: AccountDeletion

        package init(
            admission: Admission, passwords: any PasswordService, directory: AccountDirectory,
            mailboxes: any MailboxService, deletion: AccountDeletion
        ) {
            (self.admission, self.passwords, self.directory) = (admission, passwords, directory)
            (self.mailboxes, self.deletion) = (mailboxes, deletion)
        }
    }

    package let router: Router<ResourceContext>
    /// The work in the background. It must end before the shards stop.
    package private(set) var services: [any Service] = []

    /// `measure` gives this node's part of the overview.
    package init(
        _ settings: NodeSettings, port: AdminPort, accounts: Accounts, losses: LossExchange, drain: any Draining,
        measure: @escaping @Sendable () async -> NodeContribution, logger: Logger
    ) {
        let (control, admission): (any NodeControl, Admission) = (losses.control, accounts.admission)
        let registers: any RegisterService = control.registers
        router = ResourceRouter.operators(registers: registers, passwords: accounts.passwords, admission: admission)
        let restoration = RestorationResources(control: control, accounts: accounts.directory)
        let regions = RegionResources(desk: RegionDesk(restoration: restoration))
        let lostAccounts = LostAccounts(admission: admission, mailboxes: accounts.mailboxes, control: control)
        let notes = ClusterNotes(registers: registers, audit: port.audit)
        let surveyor = ClusterSurveyor(notes: notes, losses: losses, measure: measure)
        services = [losses]
        add([
            RingResources(control: control),
            UpgradeResources(control: control),
            DrainResources(drain: drain, control: control),
            restoration,
            RestoredLosses(exchange: losses),
            regions,
            regions.desk,
            UserAdminResources(control: control, ending: accounts.deletion),
            GroupAdminResources(control: control),
            OversightResources(registers: registers, directory: accounts.directory, admission: admission),
            LossResources(exchange: losses, accounts: lostAccounts, logger: logger),
            SettingsResources(settings: settings),
            AuditResources(audit: port.audit, store: AuditStore(registers: registers)),
            ReadTokenResources(copy: port.readToken, control: control),
            OverviewResources(notes: notes, surveyor: surveyor, logger: logger),
            JoinDesk(settings, control: control, logger: logger),
        ])
        AdmissionAdminResources(
            admission: admission, members: KnownReleases(control: control), directory: accounts.directory,
            forgetAbroad: regions.forgetAbroad
        ).add(to: router)
    }

    package mutating func add(_ features: [any AdminFeature]) {
        for feature in features { feature.add(to: router) }
        services += features.compactMap { $0 as? any Service }
    }
}
