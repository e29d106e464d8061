import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames
import RoostSimulator

/// The shell of each device. It can be killed before its transaction and between any two effects.
extension World {
    /// Does one of the things that a device has to do.
    mutating func work(_ device: Int) {
        if devices[device].connectAt <= nodes.now { return connect(device) }
        if devices[device].machine.nextDeadline <= nodes.now {
            pass(to: device) { $0.wake(now: $1) }
            return typeCode(of: device)
        }
        if chance(faults.disconnectPercent) { return disconnect(device, .broken(reason: "")) }
        let queues = [
            devices[device].outbound.count, devices[device].inbound.count, devices[device].requests.count,
            devices[device].answers.count,
        ]
        guard let queue = queues.indices.filter({ queues[$0] > 0 }).randomElement(using: &random) else { return }
        let index = random.below(queues[queue])
        switch queue {
        case 0: transmit(index + 1, from: device)
        case 1: read(index + 1, on: device)
        case 2:
            let request = devices[device].requests.remove(at: index)
            let answer = tampered(serve(request.kind, of: devices[device].reader), for: device)
            if case .fetchKeys(let user, _) = request.kind, answer == .unavailable {
                ledger.unanswered[user, default: 0] += 1
            }
            devices[device].answers.append((request, answer))
        default:
            let (request, answer) = devices[device].answers.remove(at: index)
            log("\(name(device)) gets \(answer)")
            pass(to: device) { $0.answered(request, with: answer, now: $1) }
        }
    }

    // MARK: The connection

    private mutating func connect(_ device: Int) {
        devices[device].connectAt = .distantFuture
        nextConnection += 1
        guard nodes.open(nextConnection, token: devices[device].token) else {
            return disconnect(device, .broken(reason: ""))
        }
        devices[device].connection = nextConnection
        pass(to: device) { machine, now in
            machine.watch([World.group])
            machine.connected(now: now)
        }
    }

    private mutating func transmit(_ count: Int, from device: Int) {
        guard let connection = devices[device].connection,
            nodes.send(Array(devices[device].outbound.prefix(count)), on: connection)
        else { return }
        devices[device].outbound.removeFirst(count)
    }

    private mutating func read(_ count: Int, on device: Int) {
        if case .closed(let code) = devices[device].inbound[0] {
            return disconnect(device, .closed(code: code.rawValue, reason: ""))
        }
        var frames: [ServerFrame] = []
        for case .frame(let frame) in devices[device].inbound.prefix(count) {
            log("\(name(device)) reads \(frame)")
            noteRefusal(frame, at: device)
            frames.append(mutated(tampered(frame, for: device), for: device))
        }
        devices[device].inbound.removeFirst(frames.count)
        pass(to: device) { machine, now in
            for frame in frames { machine.received(frame, now: now) }
        }
        if mutant == .ackBeforeReport { acknowledgeAtOnce(frames, on: device) }
        if mutant == .sessionKeptAfterFailedOpen { keepFailedSessions(frames, on: device) }
    }

    private mutating func disconnect(_ device: Int, _ end: SocketEnd) {
        log("\(name(device)) is disconnected")
        closeSocket(of: device)
        pass(to: device) { $0.disconnected(end, now: $1) }
    }

    /// Some of the frames on their way still arrive.
    private mutating func closeSocket(of device: Int) {
        transmit(random.below(devices[device].outbound.count + 1), from: device)
        if let connection = devices[device].connection.take() { nodes.close(connection) }
        devices[device].outbound = []
        devices[device].inbound = []
    }

    /// Kills a device's process and starts it from its database.
    package mutating func restart(_ device: Int) {
        log("\(name(device)) is killed")
        ledger.counts.kills += 1
        closeSocket(of: device)
        for request in devices[device].requests where chance(50) { _ = serve(request.kind, of: devices[device].reader) }
        devices[device].requests = []
        devices[device].answers = []
        devices[device].connectAt = nodes.now + .milliseconds(UInt64(random.below(40)))
        let (records, seed) = (devices[device].database.records, random.next())
        devices[device].machine = surely {
            try DeviceMachine(records: records, random: GeneratedRandomness(SeededRandom(seed: seed)))
        }
    }

    // MARK: Steps

    /// Passes events to a device and carries out their step. `committed` is part of the transaction.
    package mutating func pass(
        to device: Int, _ events: (inout DeviceMachine, DeviceMachine.Time) -> Void,
        committed: (inout World) -> Void = { _ in }
    ) {
        let (known, now) = (devices[device].keys, time(of: device))
        events(&devices[device].machine, now)
        let step = devices[device].machine.takeStep()
        guard !(step.records.isEmpty && step.history.isEmpty && step.effects.isEmpty) else { return }
        ledger.counts.steps += 1
        checkFailures(of: device)
        if mutant == .ackBeforeSave { acknowledgeEarly(step, on: device) }
        // The number of the transaction or effect that does not happen any more.
        let end = chance(faults.killPercent) ? random.below(step.effects.count + 2) : .max
        guard end > 0 else { return restart(device) }
        for record in step.records { devices[device].database.records[record.key] = record.value }
        committed(&self)
        for change in step.history {
            noteMarks(change, on: device)
            apply(change, on: device, known: known)
        }
        let effects = step.effects + (step.history.isEmpty ? [] : reportOpened(on: device))
        if !step.history.isEmpty { checkMarks(on: device) }
        for effect in effects.prefix(end - 1) { carryOut(effect, on: device) }
        if end < .max || nodes.canReorder && step.effects.contains(.stop(.replaced)) { return restart(device) }
        if step.effects.contains(.abort) { disconnect(device, .broken(reason: "")) }
    }

    /// Like the library, the shell does this within the transaction. Returns the further effects.
    private mutating func reportOpened(on device: Int) -> [DeviceStep.Effect] {
        let opened = takeOpened(on: device)
        guard !opened.isEmpty else { return [] }
        for (id, conversation) in opened { devices[device].machine.reportOpened(id, in: conversation) }
        let step = devices[device].machine.takeStep()
        for record in step.records { devices[device].database.records[record.key] = record.value }
        return step.effects
    }

    func time(of device: Int) -> DeviceMachine.Time {
        .init(instant: nodes.now, wallTime: devices[device].wallAtZero + nodes.now.since(.zero))
    }

    private mutating func carryOut(_ effect: DeviceStep.Effect, on device: Int) {
        log("\(name(device)) does \(effect)")
        switch effect {
        case .write(.send(let send)):
            let send = mutated(send, from: device)
            check(send, from: device)
            devices[device].outbound.append(.send(send))
        case .write(let frame): devices[device].outbound.append(frame)
        case .request(let request): devices[device].requests.append(request)
        case .reconnect(let wait): devices[device].connectAt = nodes.now + wait
        // Two sessions that have ended unnoticed can replace two in a row. Then the person starts the client again.
        case .stop(.replaced) where nodes.canReorder: break
        case .stop(let reason) where !devices[device].isDoomed: violate(.liveness, "\(name(device)) stops: \(reason)")
        default: break
        }
    }

    /// `known` are the keys before the step.
    private mutating func apply(_ change: HistoryChange, on device: Int, known: KeyStore) {
        log("\(name(device)) saves \(change)")
        switch change {
        case .encrypted(_, let id, let key, let number): noteEncrypted(id, key, number, by: device, known: known)
        case .sent(let draft, let id, _):
            guard let text = devices[device].database.drafts.removeValue(forKey: draft) else { return }
            ledger.texts[text]?.id = id
            ledger.counts.sent += 1
        case .refused(let draft, let code, _):
            checkRefusal(of: devices[device].database.drafts.removeValue(forKey: draft), code, at: device)
        case .show(let message, _):
            guard devices[device].database.shown.insert(message.id).inserted else { return }
            devices[device].database.conversations[message.id] = message.place.conversation(of: devices[device].user)
            if devices[device].database.waiting.remove(message.id) != nil { ledger.counts.repaired += 1 }
            checkShown(message, on: device)
            if case .text(let text, _) = message.content { devices[device].database.texts.append(text) }
        case .waiting(_, let id) where !devices[device].database.shown.contains(id):
            devices[device].database.waiting.insert(id)
            checkUnreadable(id, on: device)
        case .lost(_, let id) where !devices[device].database.shown.contains(id):
            devices[device].database.waiting.remove(id)
            devices[device].database.lost.insert(id)
            ledger.counts.lost += 1
        case .notice(let notice):
            devices[device].database.notices.append(notice)
            check(notice, on: device)
        default: break
        }
    }
}
