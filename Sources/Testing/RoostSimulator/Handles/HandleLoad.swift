import RoostCore
import RoostRegisters

/// E-mail addresses and telephone numbers that several accounts take from each other at the same time. Some clients
/// vanish between two steps.
final class HandleLoad: Planner {
    /// One account takes a handle.
    private struct Reservation {
        let user: UserName
        let handle: Handle
        let node: Int
        /// The remaining steps.
        var machine: HandleReservation
        /// The next request, while the client waits before it sends it.
        var next: RegisterRequest?
    }

    /// Register requests with this token or a higher one belong to handles.
    static let firstToken: UInt64 = 1 << 42
    private static let thinkMillisecondsMax = 600
    /// A client vanishes after one step in this many.
    private static let stepsUntilVanishing = 12
    private static let handles: [Handle] = [
        Handle(email: "one@example.org"), Handle(email: "two@example.org"), Handle(mobile: "+4912345678"),
    ].compactMap { $0 }

    let agenda: Agenda
    private let nodes: NodeSet
    private let saboteur: Saboteur
    private let check: HandleCheck
    private var handleRandom: SeededRandom
    private var reservations: [Reservation] = []
    /// The operations that wait for an answer.
    private var open: [Int] = []
    /// The values of the registers after all work is done; `nil` for a register that was not read yet.
    private(set) var values: [Address: [UInt8]] = [:]
    /// The register that is being read, and the token of the answer.
    private(set) var reading: (address: Address, token: UInt64)?

    init(agenda: Agenda, nodes: NodeSet, saboteur: Saboteur) {
        (self.agenda, self.nodes, self.saboteur) = (agenda, nodes, saboteur)
        handleRandom = SeededRandom(seed: agenda.seed ^ 0x4A9D)
        check = HandleCheck(journal: agenda.journal)
    }

    /// The accounts that take handles.
    var claimants: [UserName] { options.handleTakings > 0 ? (0..<4).compactMap { UserName("taker-\($0)") } : [] }

    /// The registers that must agree in the end.
    var addresses: [Address] { claimants.isEmpty ? [] : claimants.map { Address($0) } + Self.handles.map(\.address) }

    /// Whether a request is planned or waits for an answer.
    var isBusy: Bool { !open.isEmpty || reservations.contains { $0.next != nil } }

    /// A node died: clients that waited for it have vanished, and their last requests may still take effect.
    func nodeDied(_ node: Int) { open.removeAll { reservations[$0].node == node } }

    func plan() {
        agenda.addBursts(of: options.handleTakings, withinMilliseconds: 1000, using: &handleRandom) {
            .takeHandle(node: $0)
        }
    }

    func take(at node: Int) -> Errand? {
        // An operation that starts after the faults would still be running when the registers are compared.
        guard isFaulty, nodes[node].isRunning, nodes[node].hasRing else { return nil }
        let user: UserName = claimants[handleRandom.below(claimants.count)]
        let handle: Handle = Self.handles[handleRandom.below(Self.handles.count)]
        let claim = HandleClaim(handle: handle, id: UniqueID(high: handleRandom.next(), low: handleRandom.next()))
        let machine = HandleReservation(user: user, claim: claim)
        reservations.append(Reservation(user: user, handle: handle, node: node, machine: machine, next: machine.first))
        check.begin(claim, by: user)
        return step(reservations.count - 1)
    }

    /// The client's next request.
    func step(_ index: Int) -> Errand? {
        let reservation: Reservation = reservations[index]
        guard let request = reservations[index].next.take() else { return nil }
        // If its node has died, the client has vanished before the request.
        guard nodes[reservation.node].isRunning else {
            check.abandon(index)
            return nil
        }
        open.append(index)
        let token = Self.firstToken + UInt64(index)
        journal.note(
            .account, UInt64(reservation.node), token,
            saying: "\(reservation.user) takes \(reservation.handle) (\(index)): \(request)")
        return Errand(node: reservation.node, token: token, request: .register(request))
    }

    func answered(_ token: UInt64, _ answer: RegisterAnswer) {
        if let reading, reading.token == token {
            if case .value(let value) = answer { values[reading.address] = value }
            return endReading()
        }
        let index = Int(token - Self.firstToken)
        guard open.contains(index) else { return }
        open.removeAll { $0 == index }
        journal.note(.registerAnswer, token, saying: "taking \(index): \(answer)")
        switch reservations[index].machine.answered(answer) {
        case .ask(let request):
            guard handleRandom.below(Self.stepsUntilVanishing) > 0 else { return check.abandon(index) }
            reservations[index].next = saboteur.tamper(with: request)
            agenda.add(.stepHandle(reservation: index), inMilliseconds: handleRandom.below(Self.thinkMillisecondsMax))
        case .ended(.taken): check.end(index, isConfirmed: true, isAnswered: true)
        case .ended(let outcome): check.end(index, isConfirmed: false, isAnswered: outcome != .unavailable)
        }
    }

    // MARK: The end

    func read(_ address: Address, at node: Int) -> Errand {
        let token = Self.firstToken + UInt64(1 << 32) + handleRandom.next() >> 40
        reading = (address, token)
        return Errand(node: node, token: token, request: .register(.read(address)))
    }

    func endReading() { reading = nil }

    func checkValues() {
        journal.require(
            try check.checkFinal(values, of: claimants, Self.handles), .handles, "a register cannot be read")
    }
}
