import RoostCore
import RoostServerCore

/// The rule for who may see a person's presence and reach them with typing notices. Derived from the registers `alice`
/// and `alice/people`. People who need permission to write see nothing, so that they cannot tell a waiting request from
/// a declined one or from a block. For a group, its members may see the progress of the others.
struct PresenceRule: Equatable, Sendable {
    private let consent: Consent
    private let audience: Audience
    private let user: Address?
    private let group: Group?
    /// Whether the user or group exists. If not, nobody sees anything.
    let isThere: Bool
    /// Whether no account ever had this name.
    let isUnusedName: Bool
    /// A hash of the lists and settings, to detect changes.
    let number: UInt64

    /// Derives the rule from the values of the two registers. If they cannot be read, nobody sees anything: hiding is
    /// the safe default.
    init(of user: Address, account: [UInt8], people: [UInt8]) {
        self.user = user
        group = nil
        isUnusedName = account.isEmpty
        var reading: (account: Account, people: People)?
        if let account = Account(stored: account), let people = People(stored: people) { reading = (account, people) }
        isThere = reading?.account.state == .active
        audience = reading?.account.profile.privacy.presence ?? .nobody
        var consent = Consent()
        consent.owner = user.user
        consent.people = reading?.people ?? People()
        consent.firstMessages = reading?.account.profile.privacy.firstMessages ?? .nobody
        self.consent = consent
        number = SHA256.hash64(people + [audience.rawValue, consent.firstMessages.rawValue]) | 1
    }

    /// Derives the rule from a group's member list. If the group does not exist, nobody sees anything.
    init(ofGroup group: Group?, stored: [UInt8]) {
        user = nil
        self.group = group
        isUnusedName = false
        consent = Consent()
        isThere = group?.isDissolved == false
        audience = .nobody
        number = SHA256.hash64(stored) | 1
    }

    /// Whether nobody may see the state.
    var hidesFromAll: Bool { !isThere || group == nil && audience == .nobody }

    /// Whether everybody may see the state.
    var showsToAll: Bool { isThere && audience == .everyone && consent.isOpen }

    /// Whether a watcher may see the state.
    func maySee(_ watcher: Address) -> Bool {
        guard isThere, let name = watcher.user else { return false }
        if let group { return group.contains(watcher) }
        guard watcher != user else { return audience != .nobody }
        return isLetIn(name) && consent.people.belongs(name, to: audience)
    }

    /// Whether typing notices from a sender get through.
    func letsThrough(_ sender: Address) -> Bool {
        guard isThere, let name = sender.user else { return false }
        return isLetIn(name)
    }

    /// Whether a user may write and was not declined. The rule has no clock, so a decline counts until it is withdrawn.
    private func isLetIn(_ name: UserName) -> Bool {
        !consent.holdsBack(Address(name)) && consent.people.declined.time(of: name) == nil
    }
}
