import RoostCore
import RoostRegisters

/// People link a second device in the middle of a run, and lose it. It is a separate person with the same name.
final class DeviceLoad: Planner {
    /// If the link of a device is not confirmed after this time, the person tries again.
    private static let linkTimeout = TimeSpan.seconds(16)

    let agenda: Agenda
    private let people: Population
    private let accounts: AccountLoad
    private var deviceRandom: SeededRandom
    /// The person who requested to link a device, by the operation on the account.
    private var linkings: [Int: Int] = [:]
    /// The device to remove from an account, by the operation on the account.
    private var revocations: [Int: Int] = [:]

    init(agenda: Agenda, people: Population, accounts: AccountLoad) {
        (self.agenda, self.people, self.accounts) = (agenda, people, accounts)
        deviceRandom = SeededRandom(seed: agenda.seed ^ 0xDE71)
    }

    /// Chooses the people who link a second device.
    func planDevices() {
        for index in people.indices.shuffled(using: &deviceRandom).prefix(options.devices) {
            people[index].linking = AccessToken(user: people[index].token.user, random: &deviceRandom)
            let moment = deviceRandom.below(options.safetySeconds * 1000)
            agenda.add(.link(person: index), inMilliseconds: moment)
        }
    }

    /// Asks nodes to link the device until one confirms it.
    func link(_ index: Int) -> Errand? {
        guard let token = people[index].linking else { return nil }
        agenda.add(.link(person: index), at: now + Self.linkTimeout)
        let device = Account.Device(id: token.device, secretHash: token.secretHash, addedAt: 2)
        let operation = accounts.plan(people[index].user, .putDevice(device))
        linkings[operation] = index
        return accounts.ask(operation, at: deviceRandom.below(options.machines))
    }

    /// An operation on an account was answered. If it linked a device, that device must get every message from now on.
    func linkAnswered(_ operation: Int, _ answer: AccountAnswer, isScenario: Bool) {
        guard let first = linkings[operation], let token = people[first].linking, case .account(.some) = answer
        else { return }
        people[first].linking = nil
        let index = people.count
        var second = Person(index: index, token: token, window: people[first].window, left: options.messages / 2)
        second.first = first
        second.linkedAt = now
        second.missed = exchange(&people[first].missedWhileLinking, with: [:])
        // In a scenario the device connects when the scenario says so.
        second.isResting = isScenario
        second.knownFromConnection = 0
        for sender in people {
            for stream in sender.outbox where stream.to == first {
                second.owed[sender.streamKey] = stream.written.next
            }
        }
        if let stream = people[first].outbox.first { second.outbox = [.init(to: stream.to)] }
        // Copies start again from the next message: the new device need not get those that only an earlier device
        // needed.
        for stream in people[first].outbox.indices { people[first].outbox[stream].copiedFrom = nil }
        for device in people[first].others {
            for stream in people[device].outbox {
                second.owed[people[device].copyKey(to: people[stream.to].user)] = .highest
            }
        }
        people[first].others.append(index)
        people[first].knownFromConnection = people.lastConnection + 1
        people.append(second)
        journal.note(
            .linked, UInt64(first), UInt64(index), saying: "\(second.name) has linked a second device, \(index)")
        // The delay is often long enough for the other devices to store messages before this one connects.
        agenda.add(.connect(person: index), inMilliseconds: deviceRandom.below(20_000))
        agenda.add(.produce(person: index), inMilliseconds: deviceRandom.below(20_000))
    }

    /// Asks nodes to remove a device from its account until one confirms it.
    func revoke(_ index: Int) -> Errand? {
        guard people[index].revocation == .asked else { return nil }
        agenda.add(.revoke(person: index), at: now + Self.linkTimeout)
        let operation = accounts.plan(people[index].user, .removeDevice(people[index].device))
        revocations[operation] = index
        return accounts.ask(operation, at: deviceRandom.below(options.machines))
    }

    /// An operation on an account was answered. If it removed a device, that device must not be able to log in any
    /// more.
    func revocationAnswered(_ operation: Int, _ answer: AccountAnswer) {
        guard let index = revocations[operation], people[index].revocation == .asked else { return }
        switch answer {
        case .account(.some), .refused(.unknownDevice): break
        case .account(.none), .refused, .unavailable, .outcomeUnknown: return
        }
        people[index].revocation = .done(afterConnection: people.lastConnection)
        people[index].left = 0
        for stream in people[index].outbox.indices {
            people[index].outbox[stream].produced = people[index].outbox[stream].sentUpTo
        }
        journal.note(.revoked, UInt64(index), saying: "\(people[index].name)'s device \(index) is out")
    }
}
