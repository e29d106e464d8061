import RoostCore
import RoostNode
import RoostRegisters
import RoostRing

/// An operator's wish that a user moves: it finds the home, and sets the fence there.
struct MoveOrder: Sendable {
    /// Register requests with this token or a higher one belong to moves.
    static let firstToken: UInt64 = 1 << 43

    let user: Address
    let node: Int
    /// The home that the node has named. It may be outdated when the fence is set.
    var home: Int?
}

extension Simulation {
    /// Plans moves. Many concern the same user as the one before, so that they meet or lead back.
    mutating func planHomeMoves() {
        guard options.hasRegions, case let users = accounts.operations.map(\.key), var user = users.first else {
            return
        }
        var time: Instant = moment()
        for _ in 0..<options.homeMoves {
            switch random.below(6) {
            case 0, 1: (user, time) = (people[random.below(people.count)].user, min(moment(), moment()))
            case 2: (user, time) = (users[random.below(users.count)], moment())
            case 3: break
            default: time = time + .milliseconds(UInt64(random.below(4000)))
            }
            eventQueue.add(.fault(.moveHome(user)), at: time)
        }
    }

    mutating func moveHome(of user: Address) {
        guard let node = operatorsNode(in: anyRegion()) else { return }
        moveOrders.append(MoveOrder(user: user, node: node))
        request(.locate(user), for: moveOrders.count - 1)
    }

    mutating func moveAnswered(_ token: UInt64, _ answer: RegisterAnswer) {
        let order = Int(token - MoveOrder.firstToken)
        trace.note(now, .registerAnswer, token, saying: "move \(order): \(answer)")
        guard moveOrders[order].home == nil, case .value(let value) = answer, !value.isEmpty else { return }
        var reader = ByteReader(value)
        do throws(ByteReaderError) {
            moveOrders[order].home = region(try reader.readUniqueID())
        } catch {
            return violate(.wire, "the home of \(moveOrders[order].user) cannot be read: \(error)")
        }
        eventQueue.add(.setFence(order: order), at: now + .milliseconds(UInt64(random.below(300))))
    }

    mutating func setFence(for order: Int) {
        guard isFaulty || staysAtHome, let home = moveOrders[order].home, let from = epochs[home].ring?.clusterID,
            let to = epochs[(home + 1 + random.below(options.regions - 1)) % options.regions].ring?.clusterID
        else { return }
        request(.inRegion(from, moveOrders[order].user.part(HomeMark.part), .home(.leave(for: to))), for: order)
    }

    private mutating func request(_ request: RegisterRequest, for order: Int) {
        let (node, token): (Int, UInt64) = (moveOrders[order].node, MoveOrder.firstToken + UInt64(order))
        trace.note(now, .account, UInt64(node), token, saying: "n\(node) is asked for move \(order): \(request)")
        shard(node) { machine, now, actions in
            machine.registerRequested(request, token: token, now: now, into: &actions)
        }
    }
}
