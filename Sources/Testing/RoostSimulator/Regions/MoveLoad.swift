import RoostCore
import RoostRegisters
import RoostRing

/// Operators move users and groups to other regions.
final class MoveLoad: Planner {
    /// An operator's wish that a user moves: it finds the home, and sets the fence there.
    private struct MoveOrder {
        let user: Address
        let node: Int
        /// The home that the node has named. It may be outdated when the fence is set.
        var home: Int?
    }

    /// Register requests with this token or a higher one belong to moves.
    static let firstToken: UInt64 = 1 << 43

    let agenda: Agenda
    private let people: Population
    private let nodes: NodeSet
    private let operators: Operators
    private var moveOrders: [MoveOrder] = []

    init(agenda: Agenda, people: Population, nodes: NodeSet, operators: Operators) {
        (self.agenda, self.people, self.nodes, self.operators) = (agenda, people, nodes, operators)
    }

    /// Plans moves. Many concern the same user as the one before, so that they meet or lead back.
    func plan(for users: [Address], groups: [Address]) {
        for _ in 0..<options.groupMoves where options.hasRegions && !groups.isEmpty {
            agenda.add(.fault(.moveHome(groups[random.below(groups.count)])), at: agenda.moment())
        }
        guard options.hasRegions, var user = users.first else { return }
        var time: Instant = agenda.moment()
        for _ in 0..<options.homeMoves {
            switch random.below(6) {
            case 0, 1: (user, time) = (people[random.below(people.count)].user, min(agenda.moment(), agenda.moment()))
            case 2: (user, time) = (users[random.below(users.count)], agenda.moment())
            case 3: break
            default: time = time + .milliseconds(UInt64(random.below(4000)))
            }
            agenda.add(.fault(.moveHome(user)), at: time)
        }
    }

    func move(_ user: Address) -> Errand? {
        guard let node = operators.operatorsNode(in: agenda.anyRegion()) else { return nil }
        moveOrders.append(MoveOrder(user: user, node: node))
        return request(.locate(user), for: moveOrders.count - 1)
    }

    func answered(_ token: UInt64, _ answer: RegisterAnswer) {
        let order = Int(token - MoveLoad.firstToken)
        journal.note(.registerAnswer, token, saying: "move \(order): \(answer)")
        guard moveOrders[order].home == nil, case .value(let value) = answer, !value.isEmpty else { return }
        var reader = ByteReader(value)
        do throws(ByteReaderError) {
            moveOrders[order].home = nodes.region(try reader.readUniqueID())
        } catch {
            return violate(.wire, "the home of \(moveOrders[order].user) cannot be read: \(error)")
        }
        agenda.add(.setFence(order: order), inMilliseconds: random.below(300))
    }

    func setFence(for order: Int) -> Errand? {
        guard let home = moveOrders[order].home, let from = nodes.epochs[home].ring?.clusterID,
            let to = nodes.epochs[(home + 1 + random.below(options.regions - 1)) % options.regions].ring?.clusterID
        else { return nil }
        return request(.inRegion(from, moveOrders[order].user.part(.home), .home(.leave(for: to))), for: order)
    }

    private func request(_ request: RegisterRequest, for order: Int) -> Errand {
        let (node, token): (Int, UInt64) = (moveOrders[order].node, MoveLoad.firstToken + UInt64(order))
        journal.note(.account, UInt64(node), token, saying: "n\(node) is asked for move \(order): \(request)")
        return Errand(node: node, token: token, request: .register(request))
    }
}
