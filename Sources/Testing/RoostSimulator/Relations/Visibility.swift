import RoostCore
import RoostServerCore

/// Who shows its presence to whom, by the settings, contacts and blocks of people.
final class Visibility {
    /// The confirmed relation of one person to another.
    struct Standing: Equatable, Sendable {
        var isContact = false
        var isBlocked = false
    }

    private let people: Population
    /// Entries are never removed. A missing one means the initial relation.
    private(set) var standings: [RelationLoad.Pair: Standing] = [:]
    /// Pairs in which the second person ever was, or was about to be, a contact of the first.
    private(set) var everContacts: Set<RelationLoad.Pair> = []
    /// Pairs in which the first person ever blocked, or was about to block, the second.
    private(set) var everBlocked: Set<RelationLoad.Pair> = []

    init(people: Population) { self.people = people }

    func beginAttempt(_ change: RelationLoad.RelationChange, _ pair: RelationLoad.Pair) {
        if change == .list(.contacts, isOn: true) { everContacts.insert(pair) }
        if change == .list(.blocked, isOn: true) { everBlocked.insert(pair) }
    }

    func confirm(_ change: RelationLoad.RelationChange, _ pair: RelationLoad.Pair) {
        if case .list(.contacts, let isOn) = change { standings[pair, default: Standing()].isContact = isOn }
        if case .list(.blocked, let isOn) = change { standings[pair, default: Standing()].isBlocked = isOn }
    }

    /// Whether a person currently shows its presence to another. While the setting is changing, either answer may be
    /// right.
    func isShown(_ person: Int, to watcher: Int) -> Bool {
        let standing = standings[.init(owner: person, other: people.first(of: watcher))] ?? .init()
        guard !standing.isBlocked else { return false }
        switch Person.privacy(of: person).presence {
        case .everyone: return true
        case .contacts: return standing.isContact
        case .nobody: return false
        }
    }

    /// Whether a person has never shown its presence to another.
    func isNeverShown(_ person: Int, to watcher: Int) -> Bool {
        switch Person.privacy(of: person).presence {
        case .everyone: false
        case .contacts: !everContacts.contains(.init(owner: person, other: people.first(of: watcher)))
        case .nobody: true
        }
    }

    /// Whether a person has always shown its presence to another.
    func isAlwaysShown(_ person: Int, to watcher: Int) -> Bool {
        Person.privacy(of: person).presence == .everyone
            && !everBlocked.contains(.init(owner: person, other: people.first(of: watcher)))
    }
}
