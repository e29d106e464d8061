import RoostCore
import RoostNode
import RoostRegisters

/// Accounts that take handles from each other.
extension Simulation {
    private static let claimantsCount = 4
    private static let thinkMillisecondsMax = 600
    /// A client vanishes after one step in this many.
    private static let stepsUntilVanishing = 12

    /// Registers the accounts that take handles.
    mutating func registerClaimants() {
        guard options.handleTakings > 0 else { return }
        handleLoad.handles = [
            Handle(email: "one@example.org"), Handle(email: "two@example.org"), Handle(mobile: "+4912345678"),
        ]
        .compactMap { $0 }
        for index in 0..<Simulation.claimantsCount {
            guard let name = UserName("taker-\(index)") else { return violate(.liveness, "no such name") }
            handleLoad.claimants.append(name)
            register(name)
        }
    }

    /// Plans operations in bursts, through several nodes at once, so that they conflict.
    mutating func planHandles() {
        guard !handleLoad.claimants.isEmpty else { return }
        var left = options.handleTakings
        while left > 0 {
            let begin = handleRandom.below(options.safetySeconds * 1000)
            for _ in 0..<min(left, 1 + handleRandom.below(4)) {
                left -= 1
                eventQueue.add(
                    .takeHandle(node: handleRandom.below(occupants.count)),
                    at: now + .milliseconds(UInt64(begin + handleRandom.below(1000))))
            }
        }
    }

    mutating func takeHandle(at node: Int) {
        // An operation that starts after the faults would still be running when the registers are compared.
        guard isFaulty, nodes[node].isRunning, nodes[node].hasRing else { return }
        let claimant = handleRandom.below(handleLoad.claimants.count)
        let handle = handleLoad.handles[handleRandom.below(handleLoad.handles.count)]
        let id = UniqueID(high: handleRandom.next(), low: handleRandom.next())
        let claim = HandleClaim(handle: handle, id: id)
        let machine = HandleReservation(user: handleLoad.claimants[claimant], claim: claim)
        handleLoad.reservations.append(
            .init(claimant: claimant, claim: claim, node: node, begin: now, machine: machine, next: machine.first))
        stepHandle(handleLoad.reservations.count - 1)
    }

    /// Sends the client's next request.
    mutating func stepHandle(_ index: Int) {
        let reservation = handleLoad.reservations[index]
        guard let request = reservation.next else { return }
        // If its node has died, the client has vanished before the request.
        guard nodes[reservation.node].isRunning else { return handleLoad.reservations[index].end = now }
        handleLoad.reservations[index].next = nil
        handleLoad.open.append(index)
        let token = HandleLoad.firstToken + UInt64(index)
        trace.note(
            now, .account, UInt64(reservation.node), token,
            saying:
                "\(handleLoad.claimants[reservation.claimant]) takes \(reservation.claim.handle) (\(index)): \(request)"
        )
        shard(reservation.node) { machine, now, actions in
            machine.registerRequested(request, token: token, now: now, into: &actions)
        }
    }

    mutating func handleAnswered(_ token: UInt64, _ answer: RegisterAnswer) {
        if let reading = handleLoad.reading, reading.token == token { return takeFinal(answer, of: reading.address) }
        let index = Int(token - HandleLoad.firstToken)
        guard handleLoad.open.contains(index) else { return }
        handleLoad.open.removeAll { $0 == index }
        trace.note(now, .registerAnswer, token, saying: "taking \(index): \(answer)")
        switch handleLoad.reservations[index].machine.answered(answer) {
        case .ask(let request):
            guard handleRandom.below(Simulation.stepsUntilVanishing) > 0 else {
                return handleLoad.reservations[index].end = now
            }
            handleLoad.reservations[index].next = tamper(with: request)
            let pause = handleRandom.below(Simulation.thinkMillisecondsMax)
            eventQueue.add(.stepHandle(reservation: index), at: now + .milliseconds(UInt64(pause)))
        case .ended(let outcome):
            handleLoad.reservations[index].outcome = outcome
            // A request without an answer may still take effect.
            handleLoad.reservations[index].end = outcome == .unavailable ? nil : now
            checkHoldings()
        }
    }

    // MARK: Checks at any time

    /// Checks that no two accounts have one handle at the same time.
    private mutating func checkHoldings() {
        let holdings = handleLoad.holdings
        for (place, one) in holdings.enumerated() {
            for other in holdings.dropFirst(place + 1)
            where other.reservation.claim.handle == one.reservation.claim.handle
                && other.reservation.claimant != one.reservation.claimant
                && one.overlaps(other)
            {
                let names = [one, other].map { handleLoad.claimants[$0.reservation.claimant].text }.joined(
                    separator: " and ")
                return violate(.handles, "\(names) have \(one.reservation.claim.handle) at the same time")
            }
        }
    }

    /// Reads all registers one after the other, and checks that they agree.
    mutating func checkHandles() {
        let addresses = handleLoad.claimants.map { Address($0) } + handleLoad.handles.map(\.address)
        for address in addresses {
            for _ in 0..<finalReadsMax where handleLoad.values[address] == nil { readFinal(address) }
            guard handleLoad.values[address] != nil else { return violate(.liveness, "\(address) could not be read") }
        }
        do throws(ByteReaderError) {
            try checkFinal()
        } catch {
            violate(.handles, "a register cannot be read: \(error)")
        }
    }

    private mutating func readFinal(_ address: Address) {
        guard let node = nodes.indices.first(where: { nodes[$0].isRunning && nodes[$0].hasRing }) else { return }
        let token = HandleLoad.firstToken + UInt64(1 << 32) + handleRandom.next() >> 40
        handleLoad.reading = (address, token)
        shard(node) { machine, now, actions in
            machine.registerRequested(.read(address), token: token, now: now, into: &actions)
        }
        for _ in 0..<60 where handleLoad.reading != nil && violations.isEmpty { step(until: now + .milliseconds(250)) }
        handleLoad.reading = nil
    }

    private mutating func takeFinal(_ answer: RegisterAnswer, of address: Address) {
        handleLoad.reading = nil
        if case .value(let value) = answer { handleLoad.values[address] = value }
    }

    private mutating func checkFinal() throws(ByteReaderError) {
        var accounts: [Account] = []
        for claimant in handleLoad.claimants {
            accounts.append(try Account(decoding: handleLoad.values[Address(claimant)] ?? []))
        }
        for handle in handleLoad.handles {
            let owners = accounts.filter { $0.handle(handle.kind) == handle }
            guard owners.count < 2 else {
                return violate(.handles, "\(owners.map(\.name.text)) all have \(handle)")
            }
            guard let owner = owners.first else { continue }
            let holder = try HandleHolder(decoding: handleLoad.values[handle.address] ?? [])
            if holder.user != owner.name || !owner.has(handle, holder.id) {
                violate(.handles, "\(owner.name) has \(handle), and its register says \(holder.user)")
            }
        }
        for holding in handleLoad.holdings where holding.end == nil {
            let reservation = holding.reservation
            // The register may have an earlier id, if the account had the handle before.
            if accounts[reservation.claimant].handle(reservation.claim.handle.kind) != reservation.claim.handle {
                violate(
                    .handles,
                    "\(accounts[reservation.claimant].name) got \(reservation.claim.handle) confirmed, but lacks it")
            }
        }
    }
}
