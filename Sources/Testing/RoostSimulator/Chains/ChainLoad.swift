import RoostCore
import RoostRegisters

/// Devices that append to the same device chains through several nodes at once, and others that read them.
final class ChainLoad: Planner {
    /// The chain of one user, as the clients know it.
    struct Chain: Sendable {
        let user: UserName
        /// The longest chain that anybody has read.
        var known: [ChainEntry] = []
        /// The last entry of each append that was confirmed, by the length of the chain up to it.
        var confirmed: [Int: ChainEntry] = [:]
        /// No read that begins now may return fewer entries.
        var lengthMin = 0
        /// How many clients have read the whole chain.
        private(set) var reads = 0

        /// An append was confirmed.
        mutating func confirm(_ last: ChainEntry, length: Int) {
            confirmed[length] = last
            lengthMin = max(lengthMin, length)
        }

        /// Somebody has read the whole chain. Returns what is wrong with it; `nil` if nothing is.
        mutating func read(_ entries: [ChainEntry], lengthMin: Int) -> String? {
            reads += 1
            guard entries.count >= lengthMin else {
                return "\(user) has \(entries.count) entries, after somebody knew of \(lengthMin)"
            }
            guard entries.starts(with: known.prefix(entries.count)) else { return "two reads of \(user) contradict" }
            for (length, last) in confirmed where length <= entries.count && entries[length - 1] != last {
                return "\(user) has lost entry \(length - 1), which was confirmed"
            }
            if entries.count > known.count { known = entries }
            self.lengthMin = max(self.lengthMin, entries.count)
            return nil
        }
    }

    /// The work of one client.
    struct Operation: Sendable {
        /// The request that it waits for.
        enum Stage: Sendable {
            /// Reading the keys before an append, and moving old entries to a page.
            case preparing(PageMove)
            /// Appending entries, of which this is the last.
            case appending(ChainEntry, length: Int)
            /// Reading the keys, which say how many pages there are.
            case reading
            /// Reading the pages. Contains the entries so far.
            case readingPages(PublishedKeys, [ChainEntry])
        }

        let chain: Int
        let node: Int
        /// The length that a read must have.
        let lengthMin: Int
        var stage: Stage
    }

    /// Register requests with this token or a higher one belong to device chains.
    static let firstToken: UInt64 = 1 << 44
    static let chainOwners: [UserName] = ["chained-0", "chained-1"].compactMap { (name: String) in
        UserName(name)
    }
    /// The most pairs of entries in one append: one adds a device, the next removes it.
    private static let pairsMax = 30
    /// A client vanishes after one step in this many.
    private static let stepsUntilLeaving = 12

    let agenda: Agenda
    private let nodes: NodeSet
    private let saboteur: Saboteur
    private var chainRandom: SeededRandom
    private(set) var chains: [Chain] = []
    private var operations: [Operation] = []
    /// The operations that wait for an answer.
    private var open: Set<Int> = []

    init(agenda: Agenda, nodes: NodeSet, saboteur: Saboteur) {
        (self.agenda, self.nodes, self.saboteur) = (agenda, nodes, saboteur)
        chainRandom = SeededRandom(seed: agenda.seed ^ 0xC4A1)
    }

    /// Whether a client waits for an answer.
    var isBusy: Bool { !open.isEmpty }

    /// A node died: clients that waited for it have vanished, and their last requests may still take effect.
    func nodeDied(_ node: Int) {
        open = open.filter { operations[$0].node != node }
    }

    /// Plans the operations in bursts, so that they conflict.
    func plan() {
        guard options.chainChanges > 0 else { return }
        chains = Self.chainOwners.map { ChainLoad.Chain(user: $0) }
        agenda.addBursts(of: options.chainChanges, withinMilliseconds: 400, using: &chainRandom) { .useChain(node: $0) }
    }

    /// A client begins to append to a chain or to read it.
    func use(at node: Int) -> Errand? {
        guard isFaulty, nodes[node].isRunning, nodes[node].hasRing else { return nil }
        let chain = chainRandom.below(chains.count)
        let move = PageMove(of: chains[chain].user)
        return beginOperation(on: chain, at: node, chainRandom.below(3) == 0 ? .reading : .preparing(move), move.first)
    }

    func beginOperation(
        on chain: Int, at node: Int, _ stage: ChainLoad.Operation.Stage, _ request: RegisterRequest
    ) -> Errand? {
        let lengthMin = chains[chain].lengthMin
        operations.append(.init(chain: chain, node: node, lengthMin: lengthMin, stage: stage))
        return ask(request, for: operations.count - 1)
    }

    private func ask(_ request: RegisterRequest, for index: Int) -> Errand? {
        let node = operations[index].node
        guard nodes[node].isRunning else { return nil }
        open.insert(index)
        let token = ChainLoad.firstToken + UInt64(index)
        journal.note(.account, UInt64(node), token, saying: "chain operation \(index) asks for \(request.address)")
        return Errand(node: node, token: token, request: .register(request))
    }

    func answered(_ token: UInt64, _ answer: RegisterAnswer) -> Errand? {
        let index = Int(token - ChainLoad.firstToken)
        guard open.remove(index) != nil else { return nil }
        journal.note(.registerAnswer, token, saying: "chain operation \(index) is answered")
        let isLeaving = isFaulty && chainRandom.below(Self.stepsUntilLeaving) == 0
        do throws(ByteReaderError) {
            guard let request = try next(of: index, answer), !isLeaving else { return nil }
            return ask(saboteur.tamper(withPage: request), for: index)
        } catch {
            violate(.chains, "\(chains[operations[index].chain].user): unreadable, \(error)")
            return nil
        }
    }

    /// Takes the answer. Returns the client's next request; `nil` if it has finished.
    private func next(of index: Int, _ answer: RegisterAnswer) throws(ByteReaderError) -> RegisterRequest? {
        let operation = operations[index]
        let user = Address(chains[operation.chain].user)
        switch operation.stage {
        case .preparing(var move):
            let step = try move.answered(answer)
            operations[index].stage = .preparing(move)
            switch step {
            case .ask(let request): return request
            case .ended(let keys): return append(to: keys, for: index)
            case .failed, .overtaken: return nil
            }
        case .appending(let last, let length):
            if case .value = answer { chains[operation.chain].confirm(last, length: length) }
            return nil
        case .reading:
            guard case .value(let value) = answer else { return nil }
            guard let keys = try PublishedKeys(stored: value) else { return check([], by: operation) }
            guard keys.pages > 0 else { return check(keys.recent, by: operation) }
            operations[index].stage = .readingPages(keys, [])
            return .read(user.chainPage(0))
        case .readingPages(let keys, var entries):
            guard case .value(let value) = answer else { return nil }
            entries += try ChainPage(decoding: value).entries
            let pages = entries.count / ChainPage.entryCount
            guard pages < keys.pages else { return check(entries + keys.recent, by: operation) }
            operations[index].stage = .readingPages(keys, entries)
            return .read(user.chainPage(pages))
        }
    }

    /// Adds devices and removes them again, so that the chain gets long.
    private func append(to keys: PublishedKeys?, for index: Int) -> RegisterRequest? {
        let user = chains[operations[index].chain].user
        var entries: [ChainEntry] = []
        func add(_ device: DeviceID, isAdded: Bool) {
            let hash = (entries.last ?? keys?.recent.last)?.hash ?? ChainEntry.start(of: user)
            if let entry = ChainEntry(unsigned: device, isAdded: isAdded, after: hash) { entries.append(entry) }
        }
        if keys == nil { add(1, isAdded: true) }
        for pair in 0..<(1 + chainRandom.below(Self.pairsMax)) {
            let device = DeviceID(UInt64(1000 * (index + 1) + pair))
            add(device, isAdded: true)
            add(device, isAdded: false)
        }
        guard let last = entries.last else { return nil }
        let before = keys?.length ?? 0
        operations[index].stage = .appending(last, length: before + entries.count)
        let change = KeysChange(of: user, .append(entries, at: before))
        return .change(Address(user).part(PublishedKeys.part), .keys(change))
    }

    private func check(_ entries: [ChainEntry], by operation: ChainLoad.Operation) -> RegisterRequest? {
        violate(.chains, ifAny: chains[operation.chain].read(entries, lengthMin: operation.lengthMin))
        return nil
    }
}
