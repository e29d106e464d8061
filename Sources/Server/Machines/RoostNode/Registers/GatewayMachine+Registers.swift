import OrderedCollections
import RoostConsensus
import RoostCore
import RoostFrames
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

extension GatewayMachine {
    typealias ProposerAction = RegisterProposer<StoredChange>.Action

    /// Starts an operation for the shell. Answered by `registerAnswer` with its token.
    mutating func request(
        _ request: RegisterRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        switch request {
        case .read(let name):
            read(name, for: .request(token), now: now, into: &actions)
        case .change(let name, let change):
            var caller = RegisterOperations.Caller.request(token)
            if case .keys(let keys) = change, case .restart = keys.edit {
                caller = .identity(token, of: Address(keys.user))
            }
            propose(change, key: name, for: caller, now: now, into: &actions)
        }
    }

    /// Removes and returns the accounts that a deletion check wanted decided again, successfully or not.
    mutating func takeDecidedAccounts() -> [Address] { exchange(&registers.decidedAccounts, with: []) }

    mutating func authenticate(
        _ session: GatewayToken, token text: String, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let token = AccessToken(text) else {
            step(session, now: now, into: &actions) { machine, output in
                machine.refused(
                    .unauthenticated, .init(.unauthenticated, "this is not a token of this service: log in"),
                    into: &output)
            }
            return
        }
        read(Address(token.user), for: .session(session, token), now: now, into: &actions)
    }

    mutating func read(
        _ key: Address, for caller: RegisterOperations.Caller, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring else { return answer(caller, .unavailable, now: now, into: &actions) }
        let token = newToken()
        let reader = RegisterReader(quorum: quorum(of: key, in: ring))
        registers.reads[token] = RegisterOperations.Read(
            key: key, caller: caller, reader: reader, waitUntil: now + GatewayMachine.retryInterval,
            deadline: now + GatewayMachine.operationDeadline)
        sendToOwners(of: key, .readRegister(token: token, key: key), into: &actions)
    }

    private func quorum(of key: Address, in ring: RingTable) -> Quorum {
        let owners = ring.owners(of: ring.slot(of: key))
        return Quorum(current: owners.current, next: owners.next)
    }

    /// Restarts reads and rounds on slots whose owners have changed.
    mutating func restartRegisters(
        where hasChanged: (Slot) -> Bool, _ ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        for token in Array(registers.reads.keys) {
            guard let read = registers.reads[token], hasChanged(ring.slot(of: read.key)) else { continue }
            registers.reads.removeValue(forKey: token)
            self.read(read.key, for: read.caller, now: now, into: &actions)
        }
        for token in Array(registers.rounds.keys) {
            guard let round = registers.rounds[token] else { continue }
            guard hasChanged(ring.slot(of: round.key)) else { continue }
            let quorum = quorum(of: round.key, in: ring)
            roundAnswered(token, now: now, into: &actions) { proposer, output in
                proposer.quorumChanged(to: quorum, now: now, into: &output)
            }
        }
    }

    mutating func registerRead(
        _ token: GatewayToken, by owner: NodeID, promised: Ballot, accepted: Ballot, value: [UInt8], now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard
            let outcome = registers.reads[token]?.reader.answered(
                by: owner, promised: promised, accepted: accepted, value: value),
            let read = registers.reads.removeValue(forKey: token)
        else { return }
        switch outcome {
        case .value(let value):
            registers.recentRounds.note(accepted, of: read.key)
            answer(read.caller, .value(value), now: now, into: &actions)
        case .needsRound:
            propose(.keep, key: read.key, for: read.caller, now: now, into: &actions)
        }
    }

    mutating func propose(
        _ change: StoredChange, key: Address, for caller: RegisterOperations.Caller, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring else { return answer(caller, .unavailable, now: now, into: &actions) }
        let turn = RoundQueue.Turn(change: change, callers: [caller], deadline: now + GatewayMachine.registerDeadline)
        if registers.queue.enter(turn, of: key) { begin(turn, of: key, in: ring, now: now, into: &actions) }
    }

    private mutating func beginNextRound(
        of key: Address, in ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        while let turn = registers.queue.next(of: key) {
            if now < turn.deadline { return begin(turn, of: key, in: ring, now: now, into: &actions) }
            for caller in turn.callers { answer(caller, .unavailable, now: now, into: &actions) }
        }
    }

    private mutating func begin(
        _ turn: RoundQueue.Turn, of key: Address, in ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        let token = newToken()
        var output: [ProposerAction] = []
        let previous = registers.recentRounds.takeDecision(of: key, version: ring.version(of: ring.slot(of: key)))
        let proposer = RegisterProposer(
            change: turn.change, quorum: quorum(of: key, in: ring), above: registers.recentRounds.take(of: key),
            after: previous, now: now, deadline: turn.deadline, random: SeededRandom(seed: registers.random.next()),
            into: &output)
        registers.rounds[token] = RegisterOperations.Round(key: key, callers: turn.callers, proposer: proposer)
        carryOut(output, token: token, key: key, now: now, into: &actions)
    }

    /// Passes an acceptor's answer to its round.
    mutating func roundAnswered(
        _ token: GatewayToken, now: Instant, into actions: inout [ShardAction],
        _ event: (inout RegisterProposer<StoredChange>, inout [ProposerAction]) -> Void
    ) {
        guard let index = registers.rounds.index(forKey: token) else { return }
        var output: [ProposerAction] = []
        event(&registers.rounds.values[index].proposer, &output)
        carryOut(output, token: token, key: registers.rounds.values[index].key, now: now, into: &actions)
    }

    private mutating func carryOut(
        _ output: [ProposerAction], token: GatewayToken, key: Address, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring else { return }
        let slot = ring.slot(of: key)
        let version = ring.version(of: slot)
        for action in output {
            switch action {
            case .prepare(let node, let ballot):
                let kind = ReplicaRequest.Kind.prepareRegister(token: token, key: key, ballot: ballot)
                actions.append(.send(node, .request(.init(slot: slot, version: version, kind: kind))))
            case .accept(let node, let ballot, let value):
                registers.recentRounds.note(ballot, of: key)
                let kind = ReplicaRequest.Kind.acceptRegister(token: token, key: key, ballot: ballot, value: value)
                actions.append(.send(node, .request(.init(slot: slot, version: version, kind: kind))))
            case .finished(let outcome):
                guard let round = registers.rounds.removeValue(forKey: token) else { continue }
                // Only a group's sequence changes often, and nearly always through the same node.
                if case .sequencer = round.callers.first, key.kind == .part, let decided = round.proposer.decided {
                    registers.recentRounds.note(decided, of: key, version: version)
                }
                for caller in round.callers {
                    answer(caller, GatewayMachine.answer(of: outcome), now: now, into: &actions)
                }
                beginNextRound(of: key, in: ring, now: now, into: &actions)
            }
        }
    }

    mutating func tickRegisters(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(registers.reads.keys) {
            guard let read = registers.reads[token], now >= read.waitUntil else { continue }
            if read.reader.gaveUpWaiting() == .needsRound {
                registers.reads.removeValue(forKey: token)
                propose(.keep, key: read.key, for: read.caller, now: now, into: &actions)
            } else if now >= read.deadline {
                registers.reads.removeValue(forKey: token)
                answer(read.caller, .unavailable, now: now, into: &actions)
            } else {
                sendToOwners(of: read.key, .readRegister(token: token, key: read.key), into: &actions)
            }
        }
        for token in Array(registers.rounds.keys) {
            roundAnswered(token, now: now, into: &actions) { proposer, output in
                proposer.timerFired(now: now, into: &output)
            }
        }
    }

    private mutating func answer(
        _ caller: RegisterOperations.Caller, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        switch caller {
        case .request(let token):
            actions.append(.registerAnswer(token: token, answer))
        case .session(let session, let token):
            authenticated(session, token, answer, now: now, into: &actions)
        case .settings(let session):
            accountRead(for: session, answer, now: now, into: &actions)
        case .people(let session, let settings):
            peopleRead(for: session, settings, answer, now: now, into: &actions)
        case .token(let session):
            tokenRead(session, answer, now: now, into: &actions)
        case .block(let call):
            blockKnown(call, answer, now: now, into: &actions)
        case .acceptance(let session, let other):
            acceptanceAnswered(answer, session: session, of: other, now: now, into: &actions)
        case .sequencer(let round):
            registers.sequencerAnswers.append((round, answer))
        case .deletionCheck(let user):
            registers.decidedAccounts.append(user)
        case .formerMember(let former):
            removalRead(of: former, answer, now: now, into: &actions)
        case .identity(let token, let user):
            identityChanged(of: user, answer, token: token, now: now, into: &actions)
        case .nobody:
            break
        case .sender(let session, let key, let query):
            listRead(answer, for: key, session: session, query: query, now: now, into: &actions)
        }
    }

    private mutating func authenticated(
        _ session: GatewayToken, _ token: AccessToken, _ answer: RegisterAnswer, now: Instant,
        into actions: inout [ShardAction]
    ) {
        var account: Account?
        if case .value(let value) = answer { account = GatewayMachine.account(in: value) }
        if let privacy = account?.profile.privacy {
            sessions[session]?.privacy = .init(
                .init(sharesReads: privacy.readReceipts, isOpen: privacy.presence == .everyone))
        }
        sessions[session]?.tokenMark = account?.tokenMark(of: token.device) ?? 0
        sessions[session]?.hasOtherDevices = account?.devices.count ?? 0 > 1
        let nodes = nodesToTell(session)
        if let known = account, known.allows(token) {
            account = visited(known, by: token.device, now: now, into: &actions)
        }
        let endingDevices = account?.endingDevices(idleDays: deviceIdleDays) ?? []
        let hasLargeGroups = ring.map { $0.clusterVersion >= EpochRecord.scaleVersion } ?? false
        let addedAt = account?.devices.first { $0.id == token.device }?.addedAt ?? 0
        let restoration = ring?.restoration.flatMap { addedAt < $0.restoredAt ? $0 : nil }
        step(session, now: now, into: &actions) { machine, output in
            switch answer {
            case .value where account?.allows(token) == true:
                machine.authenticated(
                    user: Address(token.user), device: token.device, ownDevices: account?.devices.map(\.id) ?? [],
                    nodes: nodes, endingDevices: endingDevices, hasLargeGroups: hasLargeGroups,
                    backupAt: restoration?.backupAt ?? 0, restoredAt: restoration?.restoredAt ?? 0, into: &output)
            case .value(let value) where GatewayMachine.isDisabled(value, token):
                machine.refused(
                    .accountDisabled, .init(.accountDisabled, GatewayMachine.disabledText), into: &output)
            case .value(let value) where account == nil && !value.isEmpty:
                // The token may be valid, and a client drops a token that is refused.
                machine.refused(
                    .unavailable, .init(.unavailable, "this node cannot read your account: tell the operator"),
                    into: &output)
            case .value, .refused:
                machine.refused(
                    .unauthenticated, .init(.unauthenticated, "the token is not valid: log in again"), into: &output)
            case .unavailable, .outcomeUnknown:
                machine.refused(
                    .unavailable,
                    .init(.unavailable, "this node cannot reach your account: connect to another node"),
                    into: &output)
            }
        }
    }

    /// Handles an owner's report of a new token for the session's device. The change may not have been decided, so this
    /// reads the account.
    mutating func tokenChanged(_ session: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        guard let user = sessions[session]?.machine.user else { return }
        read(user, for: .token(session), now: now, into: &actions)
    }

    private mutating func tokenRead(
        _ session: GatewayToken, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let device = sessions[session]?.machine.device else { return }
        var mark: UInt64?
        if case .value(let value) = answer {
            mark = GatewayMachine.account(in: value)?.tokenMark(of: device)
            // The owners tell removed devices themselves.
            guard let mark, mark != sessions[session]?.tokenMark else { return }
        }
        step(session, now: now, into: &actions) { machine, output in
            if mark == nil {
                // The token may have been changed to lock out exactly this connection, so it is closed to be safe.
                machine.expel(
                    .unavailable, .init(.unavailable, "the token could not be checked: connect again"),
                    into: &output)
            } else {
                machine.expel(
                    .unauthenticated, .init(.unauthenticated, "the device has a new token: log in"), into: &output)
            }
        }
    }

    /// Notes a device's connection in its account. The account is changed at most once a day for this, or when another
    /// device has been idle for too long.
    private mutating func visited(
        _ account: Account, by device: DeviceID, now: Instant, into actions: inout [ShardAction]
    ) -> Account {
        var visited = account
        visited.visit(by: device, wallTime: wallTime, idleDays: deviceIdleDays)
        guard visited != account else { return account }
        let change = AccountChange.visit(device, wallTime: wallTime, idleDays: deviceIdleDays)
        propose(.account(change), key: Address(account.name), for: .nobody, now: now, into: &actions)
        return visited
    }

    static let disabledText = "the account is disabled: contact the operator of this service"

    /// Whether to tell the client that the account is disabled. Only clients with a valid token of a device learn this.
    private static func isDisabled(_ value: [UInt8], _ token: AccessToken) -> Bool {
        guard let account = account(in: value) else { return false }
        return account.state == .disabled && account.isToken(token)
    }

    static func account(in value: [UInt8]) -> Account? {
        guard !value.isEmpty else { return nil }
        do throws(ByteReaderError) {
            return try Account(decoding: value)
        } catch {
            return nil
        }
    }

    private static func answer(of outcome: RegisterProposer<StoredChange>.Outcome) -> RegisterAnswer {
        switch outcome {
        case .decided(let value): .value(value)
        case .refused(let reason, _): .refused(reason: reason)
        case .unavailable: .unavailable
        case .outcomeUnknown: .outcomeUnknown
        }
    }
}
