import RoostCore
import RoostMessages
import RoostRegisters

/// The requested changes of the groups' member lists.
final class GroupLoad: Planner {
    /// A requested change of a member list.
    struct Change: Sendable {
        let group: Int
        let change: GroupChange
        let id: UInt64
        var begin: Instant?
        var node = 0
        var answer: RegisterAnswer?

        /// Whether the outcome is known.
        var isAnswered: Bool {
            switch answer {
            case .value, .refused: true
            case .unavailable, .outcomeUnknown, nil: false
            }
        }
    }

    /// Register requests with this token or a higher one belong to groups.
    static let firstToken: UInt64 = 1 << 40
    private static let insistPause = TimeSpan.seconds(2)

    let agenda: Agenda
    private let people: Population
    private let nodes: NodeSet
    private let groupOrder: GroupOrderCheck
    private(set) var changes: [Change] = []
    /// Changes without an answer.
    private(set) var open: [Int] = []
    /// The groups that a node has confirmed.
    private(set) var made: Set<Int> = []

    init(agenda: Agenda, people: Population, nodes: NodeSet, groupOrder: GroupOrderCheck) {
        (self.agenda, self.people, self.nodes, self.groupOrder) = (agenda, people, nodes, groupOrder)
    }

    /// Plans changes of the lists in the safety phase.
    func planChanges() {
        for _ in 0..<options.memberChanges where !groupOrder.groups.isEmpty {
            let begin = agenda.moment()
            // Sometimes two change at once, through different nodes.
            for _ in 0..<(1 + random.below(2)) {
                agenda.add(
                    .changeGroup(node: agenda.anyNode(), group: random.below(groupOrder.groups.count)), at: begin)
            }
        }
    }

    func plan(_ change: GroupChange, id: UInt64, of group: Int) -> Int {
        changes.append(.init(group: group, change: change, id: id))
        return changes.count - 1
    }

    func change(_ group: Int, at node: Int) -> Errand? {
        let founder = people[groupOrder.groups[group].founders[0]].user
        let somebody = people[random.below(people.count)].user
        let author = random.below(4) > 0 ? founder : people[random.below(people.count)].user
        let edit: Group.Edit =
            switch random.below(9) {
            case 0, 1, 2: .add([somebody])
            case 3, 4, 5: .remove([somebody])
            case 6: .leave
            case 7: .rename(GroupName("name \(random.below(100))") ?? "name")
            default: .promote(somebody)
            }
        // The founder stays, so that further changes are possible.
        if author == founder, edit == .leave || edit == .remove([founder]) { return nil }
        let id = random.next()
        return ask(plan(.edit(edit, by: author, id: id, at: 1), id: id, of: group), at: node)
    }

    /// Requests a change at random nodes until its outcome is known.
    func insist(on change: Int) -> Errand? {
        guard !changes[change].isAnswered else { return nil }
        agenda.add(.insist(groupChange: change), at: now + Self.insistPause)
        return open.contains(change) ? nil : ask(change, at: random.below(options.machines))
    }

    func ask(_ index: Int, at node: Int) -> Errand? {
        guard nodes[node].isRunning else { return nil }
        // If the request is repeated, the first attempt may have succeeded.
        (changes[index].begin, changes[index].node) = (changes[index].begin ?? now, node)
        open.append(index)
        let address: Address = groupOrder.groups[changes[index].group].address
        let request = RegisterRequest.change(address, .group(changes[index].change))
        journal.note(.account, UInt64(node), UInt64(index), saying: "n\(node) is asked: \(request)")
        return Errand(node: node, token: Self.firstToken + UInt64(index), request: .register(request))
    }

    func answered(_ token: UInt64, _ answer: RegisterAnswer) {
        let index = Int(token - Self.firstToken)
        guard open.contains(index) else { return }
        open.removeAll { $0 == index }
        changes[index].answer = answer
        let change = changes[index]
        journal.note(.registerAnswer, token, saying: "group change \(index): \(answer)".prefix(60).description)
        guard case .value(let value) = answer, let list = Group(stored: value) else { return }
        made.insert(change.group)
        guard let version = list.recentChanges.first(where: { $0.id == change.id })?.version else { return }
        groupOrder.noteVersion(version, of: change.group, change: index, begin: change.begin)
    }

    /// A node died: its open operations get no answer.
    func nodeDied(_ node: Int) {
        open.removeAll { changes[$0].node == node }
    }
}
