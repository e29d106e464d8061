import RoostConsensus
import RoostCore
import RoostNode
import RoostRegisters

/// Device chains that grow at several nodes at once, far enough for their old entries to move to pages.
extension Simulation {
    private static let chainOwners: [UserName] = ["chained-0", "chained-1"].compactMap { (name: String) in
        UserName(name)
    }
    /// The most pairs of entries in one append: one adds a device, the next removes it.
    private static let pairsMax = 30
    /// A client vanishes after one step in this many.
    private static let stepsUntilLeaving = 12

    /// With regions, a chain needs an account, which gives it a home.
    mutating func registerChainOwners() {
        for name in Simulation.chainOwners where options.hasRegions && options.chainChanges > 0 { register(name) }
    }

    /// Plans the operations in bursts, so that they conflict.
    mutating func planChains() {
        guard options.chainChanges > 0 else { return }
        chainLoad.chains = Simulation.chainOwners.map { ChainLoad.Chain(user: $0) }
        var left = options.chainChanges
        while left > 0 {
            let begin = chainRandom.below(options.safetySeconds * 1000)
            for _ in 0..<min(left, 1 + chainRandom.below(4)) {
                left -= 1
                eventQueue.add(
                    .useChain(node: chainRandom.below(occupants.count)),
                    at: now + .milliseconds(UInt64(begin + chainRandom.below(400))))
            }
        }
    }

    /// A client begins to append to a chain or to read it.
    mutating func useChain(at node: Int) {
        guard isFaulty, nodes[node].isRunning, nodes[node].hasRing else { return }
        let chain = chainRandom.below(chainLoad.chains.count)
        let move = PageMove(of: chainLoad.chains[chain].user)
        beginOperation(on: chain, at: node, chainRandom.below(3) == 0 ? .reading : .preparing(move), move.first)
    }

    private mutating func beginOperation(
        on chain: Int, at node: Int, _ stage: ChainLoad.Operation.Stage, _ request: RegisterRequest
    ) {
        let lengthMin = chainLoad.chains[chain].lengthMin
        chainLoad.operations.append(.init(chain: chain, node: node, lengthMin: lengthMin, stage: stage))
        ask(request, for: chainLoad.operations.count - 1)
    }

    private mutating func ask(_ request: RegisterRequest, for index: Int) {
        let node = chainLoad.operations[index].node
        guard nodes[node].isRunning else { return }
        chainLoad.open.insert(index)
        let token = ChainLoad.firstToken + UInt64(index)
        trace.note(now, .account, UInt64(node), token, saying: "chain operation \(index) asks for \(request.address)")
        shard(node) { machine, now, actions in
            machine.registerRequested(request, token: token, now: now, into: &actions)
        }
    }

    mutating func chainAnswered(_ token: UInt64, _ answer: RegisterAnswer) {
        let index = Int(token - ChainLoad.firstToken)
        guard chainLoad.open.remove(index) != nil else { return }
        trace.note(now, .registerAnswer, token, saying: "chain operation \(index) is answered")
        let isLeaving = isFaulty && chainRandom.below(Simulation.stepsUntilLeaving) == 0
        do throws(ByteReaderError) {
            guard let request = try next(of: index, answer), !isLeaving else { return }
            ask(tamper(withPage: request), for: index)
        } catch {
            violate(.chains, "\(chainLoad.chains[chainLoad.operations[index].chain].user): unreadable, \(error)")
        }
    }

    /// Takes the answer. Returns the client's next request; `nil` if it has finished.
    private mutating func next(
        of index: Int, _ answer: RegisterAnswer
    ) throws(ByteReaderError) -> RegisterRequest? {
        let operation = chainLoad.operations[index]
        let user = Address(chainLoad.chains[operation.chain].user)
        switch operation.stage {
        case .preparing(var move):
            let step = try move.answered(answer)
            chainLoad.operations[index].stage = .preparing(move)
            switch step {
            case .ask(let request): return request
            case .ended(let keys): return append(to: keys, for: index)
            case .failed, .overtaken: return nil
            }
        case .appending(let last, let length):
            if case .value = answer { chainLoad.chains[operation.chain].confirm(last, length: length) }
            return nil
        case .reading:
            guard case .value(let value) = answer else { return nil }
            guard let keys = try PublishedKeys(stored: value) else { return check([], by: operation) }
            guard keys.pages > 0 else { return check(keys.recent, by: operation) }
            chainLoad.operations[index].stage = .readingPages(keys, [])
            return .read(user.chainPage(0))
        case .readingPages(let keys, var entries):
            guard case .value(let value) = answer else { return nil }
            entries += try ChainPage(decoding: value).entries
            let pages = entries.count / ChainPage.entryCount
            guard pages < keys.pages else { return check(entries + keys.recent, by: operation) }
            chainLoad.operations[index].stage = .readingPages(keys, entries)
            return .read(user.chainPage(pages))
        }
    }

    /// Adds devices and removes them again, so that the chain gets long.
    private mutating func append(to keys: PublishedKeys?, for index: Int) -> RegisterRequest? {
        let user = chainLoad.chains[chainLoad.operations[index].chain].user
        var entries: [ChainEntry] = []
        func add(_ device: DeviceID, isAdded: Bool) {
            let hash = (entries.last ?? keys?.recent.last)?.hash ?? ChainEntry.start(of: user)
            if let entry = ChainEntry(unsigned: device, isAdded: isAdded, after: hash) { entries.append(entry) }
        }
        if keys == nil { add(1, isAdded: true) }
        for pair in 0..<(1 + chainRandom.below(Simulation.pairsMax)) {
            let device = DeviceID(UInt64(1000 * (index + 1) + pair))
            add(device, isAdded: true)
            add(device, isAdded: false)
        }
        guard let last = entries.last else { return nil }
        let before = keys?.length ?? 0
        chainLoad.operations[index].stage = .appending(last, length: before + entries.count)
        let change = KeysChange(of: user, .append(entries, at: before))
        return .change(Address(user).part(PublishedKeys.part), .keys(change))
    }

    private mutating func check(_ entries: [ChainEntry], by operation: ChainLoad.Operation) -> RegisterRequest? {
        let fault = chainLoad.chains[operation.chain].read(entries, lengthMin: operation.lengthMin)
        if let fault { violate(.chains, fault) }
        return nil
    }

    /// Reads every chain once more after all faults have healed.
    mutating func checkChains() {
        for chain in chainLoad.chains.indices {
            let address = Address(chainLoad.chains[chain].user).part(PublishedKeys.part)
            let reads = chainLoad.chains[chain].reads
            for _ in 0..<finalReadsMax where chainLoad.chains[chain].reads == reads && violations.isEmpty {
                // Chosen each time: a node that leaves the ring may stop during the check.
                guard let node = nodes.firstIndex(where: { $0.isRunning && $0.hasRing }) else { return }
                beginOperation(on: chain, at: node, .reading, .read(address))
                for _ in 0..<60 where chainLoad.isBusy && violations.isEmpty { step(until: now + .milliseconds(250)) }
            }
            guard violations.isEmpty else { return }
            if chainLoad.chains[chain].reads == reads { violate(.liveness, "\(address) could not be read") }
        }
    }
}
