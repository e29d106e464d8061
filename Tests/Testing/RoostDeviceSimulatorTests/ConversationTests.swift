import RoostCore
import RoostDevice
import RoostDeviceSimulator
import RoostEncryption
import Testing

/// Flows that the random load does not reach, or whose notices it does not check.
@Suite struct ConversationTests {
    private var world = World.ofTwo()

    @Test mutating func `months pass, sessions and prekeys are renewed, and the records do not grow`() {
        world.faults.killPercent = 5
        var counts: [Int] = []
        for round in 0..<24 {
            world.say("\(round)", from: round % 2, to: 1 - round % 2)
            world.skip(hours: 4 * 24)
            counts.append(world.devices[bob].database.records.count)
        }
        world.expectGoodEnd()
        #expect((2...3).contains(world.devices[bob].machine.encryption.keys.prekeys.all.count))
        #expect(counts[23] <= counts[7] + 2)
    }

    @Test mutating func `a new device reads at once what a connected contact writes`() {
        let tablet = world.linked(by: bob)
        world.say("to both", from: alice, to: bob)
        #expect(world.texts(tablet) == ["to both"] && world.devices[tablet].machine.encryption.failures.isEmpty)
    }

    @Test mutating func `a wrong code adds no device`() throws {
        let code = try LinkCode(typed: "AAAA AAAA AAAA AAAA AAAA")
        world.pass(to: world.logIn("bob")) { _ = $0.startLinking(now: $1) }
        world.settle()
        world.pass(to: bob) { machine, _ in #expect(throws: Never.self) { try machine.addDevice(code: code) } }
        world.settle()
        #expect(world.notices(bob).last == .changeEnded(.wrongCode))
        #expect(world.devices[bob].machine.encryption.keys.ownChain.entries.count == 1)
    }

    @Test mutating func `two devices change the chain at once`() {
        let tablet = world.linked(by: bob)
        // Not every order of the steps leads to a conflict.
        for _ in 1...5 {
            let (first, second) = (world.linked(by: bob), world.linked(by: bob))
            world.remove(first, by: bob)
            world.remove(second, by: tablet)
            world.expectGoodEnd()
            for device in [bob, tablet] { #expect(world.notices(device).last == .changeEnded(nil)) }
        }
    }

    @Test mutating func `a sender key is replaced if a removed device got it from its own account`() {
        world.makeGroupOfTwo()
        world.write("before", from: alice, to: World.group)
        world.settle()
        world.remove(world.linked(by: bob), by: bob)
        world.settle()
        world.write("after", from: alice, to: World.group)
        world.expectGoodEnd()
    }

    @Test mutating func `people whom the server adds by itself read nothing`() {
        world.makeGroupOfTwo()
        let mallory = world.logIn("mallory")
        world.editGroup(.add([Address(world.devices[mallory].user)]), by: alice)
        world.settle()
        world.write("secret", from: alice, to: World.group)
        world.run(for: .seconds(1))
        #expect(world.notices(alice).last == .strangers(World.group, [world.devices[mallory].user]))
        #expect(world.texts(bob).last == "secret" && world.texts(mallory).isEmpty)
        #expect(world.violation == nil)
    }

    // MARK: New identities

    @Test mutating func `a verified contact's new identity waits for the person, also on a linked device`() {
        let (own, other) = (world.devices[alice].user, world.devices[bob].user)
        world.pass(to: alice) { machine, _ in machine.verify(other) }
        let tablet = world.linked(by: alice)
        let new = world.beginIdentity(of: other)
        world.settle()
        world.say("it is me", from: new, to: alice)
        world.say("is it?", from: tablet, to: new)
        #expect(world.notices(tablet).last == .newIdentity(other, mustAgree: true))
        #expect(world.texts(new).isEmpty && world.texts(tablet).isEmpty)
        let number = world.devices[new].machine.encryption.safetyNumber(with: own)
        #expect(number != nil && world.devices[tablet].machine.encryption.safetyNumber(with: other) == number)
        world.pass(to: tablet) { machine, _ in machine.verify(other) }
        world.pass(to: alice) { $0.agree(to: Address(other), now: $1) }
        world.expectGoodEnd()
        #expect([tablet, alice].map { world.devices[$0].machine.encryption.isVerified(other) } == [true, false])
    }

    /// Otherwise the server could invent an identity to read messages that have not arrived yet.
    @Test mutating func `a message to lost devices is not sent again to a new identity`() {
        let new = world.beginIdentity(of: world.devices[bob].user)
        world.settle()
        world.say("for old eyes only", from: alice, to: bob)
        world.say("for new eyes", from: alice, to: bob)
        world.expectGoodEnd()
        #expect(world.notices(alice).last == .newIdentity(world.devices[bob].user, mustAgree: false))
        #expect(world.texts(new) == ["for new eyes"] && world.devices[new].database.lost.count == 1)
    }

    // MARK: Backups

    @Test mutating func `a device that was restored from a backup tells the person and goes on`() {
        let backup = world.devices[bob].database.records
        world.say("forgotten", from: bob, to: alice)
        world.restore(bob, records: backup)
        world.say("repaired", from: bob, to: alice)
        #expect(world.texts(alice).last == "repaired" && world.notices(bob).last == .restoredFromBackup)
        world.expectGoodEnd()
    }

    /// Each use of an old number risks a message: after a kill it is a retry, which nodes take for a delivered one.
    @Test mutating func `a device that knows of its restore uses no number of its backup`() {
        let carol = world.logIn("carol")
        for reader in [alice, carol] { world.say("before", from: bob, to: reader) }
        let backup = world.devices[bob].database.records
        for reader in [alice, carol] { world.say("forgotten", from: bob, to: reader) }
        world.restore(bob, records: backup)
        world.say("repaired", from: bob, to: alice)
        world.restart(bob)
        world.say("new", from: bob, to: carol)
        #expect(world.texts(carol).last == "new" && world.notices(bob).count { $0 == .restoredFromBackup } == 1)
        world.expectGoodEnd()
    }

    @Test(arguments: [false, true])
    mutating func `a server that was restored from a backup gets chains and prekeys again`(isEmpty: Bool) {
        let user = world.devices[bob].user
        let backup = isEmpty ? [] : world.backUpKeys(of: user)
        let tablet = world.linked(by: bob)
        world.restoreKeys(of: user, backup)
        world.say("from a contact", from: alice, to: bob)
        world.say("from a stranger", from: world.logIn("carol"), to: bob)
        #expect(world.texts(tablet) == ["from a contact", "from a stranger"])
        world.expectGoodEnd()
    }
}
