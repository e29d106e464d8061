import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// Passes events to ``RegisterOperations``, and its outcomes to the gateway's other parts.
extension GatewayMachine {
    /// Starts an operation for the shell. Answered by `registerAnswer` with its token.
    mutating func request(_ request: RegisterRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        registers.request(request, token: token, &view, now: now, into: &actions)
        takeOutcomes(now: now, into: &actions)
    }

    /// Handles an owner's `elsewhere`.
    mutating func refused(
        _ token: GatewayToken, about whole: Address, by owner: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        let isPatient: Bool = token == receipts.token || token.part == .sequencer
        guard view.ring?.hasRegions == true,
            isPatient || token == .shard(shard) || registers.isOpen(token) || calls.caller(of: token) != nil
                || subscriptions.refused(token, by: owner, &sessions, view, now: now)
        else { return }
        registers.refused(token, about: whole, by: owner, isPatient: isPatient, &view, now: now, into: &actions)
        takeOutcomes(now: now, into: &actions)
    }

    /// Passes on a typing notice that has reached an owner in the wrong region.
    mutating func forward(
        _ notice: TypingNotice, age: TimeSpan, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        registers.forward(notice, age: age, from: peer, &view, now: now, into: &actions)
        takeOutcomes(now: now, into: &actions)
    }

    /// Finishes an event of the registers. Nothing that this calls comes back here.
    mutating func takeOutcomes(now: Instant, into actions: inout [ShardAction]) {
        while let outcome = registers.next(&view, now: now, into: &actions) {
            switch outcome {
            case .answer(.login(let session, let token), let answer):
                logIn(session, with: token, answer, now: now, into: &actions)
            case .answer(.session(let session, let read), let answer):
                advance(session, now: now, into: &actions) { $0.answered(read, answer, $1, now: now, into: &$2) }
            case .answer(.block(let id), let answer):
                guard let (batch, loss) = calls.blockKnown(id, answer) else { continue }
                if let loss { receipts.report(loss, &view, into: &actions) }
                meet(.send(batch), of: batch.session, now: now, into: &actions)
            case .answer(.identity(let token, let user), let answer):
                let action = ShardAction.registerAnswer(token: token, answer)
                if answer.decided != nil || answer == .outcomeUnknown {
                    identityNotices.tell(of: user, answer: action, &view, now: now, into: &actions)
                } else {
                    actions.append(action)
                }
            case .answer(.gap(let gap, let group), let answer):
                guard let order = answer.decided.flatMap({ GroupOrder(stored: $0) }) else { continue }
                guard order.window.allSatisfy({ $0.number > gap.upTo }) else { continue }
                registers.read(group.part(.backlog), for: .debts(gap, group: group), &view, now: now, into: &actions)
            case .answer(.debts(let gap, let group), let answer):
                guard let debts = answer.decided.flatMap({ GroupBacklog(stored: $0) })?.debts,
                    case let numbers = gap.from...gap.upTo,
                    !debts.contains(where: { $0.member.address == gap.user && $0.numbers.overlaps(numbers) })
                else { continue }
                close(gap, of: group, now: now, into: &actions)
            case .answer(let caller, _):
                preconditionFailure("the registers have not answered \(caller) themselves")
            case .homeChanged(let whole):
                // Receipts may have gone to a former home that cannot refuse them, because it is cut off.
                receipts.refused(about: whole, isAtOnce: true, now: now)
            case .found(let token, let whole, let isSameRegion):
                guard let ring = view.ring, case let slot = view.slot(of: whole, in: ring) else { continue }
                if token == receipts.token {
                    receipts.refused(about: whole, isAtOnce: !isSameRegion, now: now)
                } else if token.part == .calls {
                    stepCalls(now: now, into: &actions) { $0.redirect(token, to: slot, now: now, into: &$1) }
                } else if sessions.index(forKey: token) != nil {
                    // The fence has dropped the session's reads without a word.
                    receipts.refused(about: whole, isAtOnce: false, now: now)
                    subscriptions.move(token, to: slot, &sessions, view.routes(in: ring), now: now)
                }
            case .nowhere(let token, let whole):
                if case .batch(let batch) = calls.caller(of: token) {
                    calls.cancel(token)
                    let text: String = "no region has \(whole) any more: drop the messages to it"
                    meet(.fail(batch.key, text, code: .unknownUser), of: batch.session, now: now, into: &actions)
                } else if token.part == .calls, let slot = view.ring?.slot(of: whole) {
                    stepCalls(now: now, into: &actions) { $0.redirect(token, to: slot, now: now, into: &$1) }
                    calls.pin(token, now: now)
                } else {
                    expel(token, .init(.unavailable, "no region has your account"), now: now, into: &actions)
                }
            case .stuck(let token, let whole):
                guard let caller = calls.cancel(token) else { continue }
                let owners: Owners? = view.ring.map { $0.owners(of: view.slot(of: whole, in: $0)) }
                finished(caller, GatewayCalls.Answers(.timedOut, of: owners), now: now, into: &actions)
            }
        }
    }

    /// Answers a login, and notes the device's visit in its account.
    mutating func logIn(
        _ session: GatewayToken, with token: AccessToken, _ answer: RegisterAnswer, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let login = Login(of: session, with: token, answer, idleDays: deviceIdleDays, view, now: now)
        if let visit = login.visit {
            registers.propose(.account(visit), key: Address(token.user), for: .nobody, &view, now: now, into: &actions)
        }
        advance(session, now: now, into: &actions) { session, view, output in
            login.admit(&session, view, into: &output)
            return nil
        }
    }
}
