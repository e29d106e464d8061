import RoostCore
import RoostDeviceSimulator
import RoostEncryption
import Testing

/// The first devices of a scripted world.
let (alice, bob) = (0, 1)

extension World {
    /// Alice and Bob, who have written to each other.
    static func ofTwo() -> World {
        var world = World(seed: 1)
        world.logIn("alice")
        world.logIn("bob")
        world.settle()
        world.say("hello", from: alice, to: bob)
        world.say("hi", from: bob, to: alice)
        return world
    }

    mutating func say(_ text: String, from writer: Int, to reader: Int) {
        write(text, from: writer, to: Address(devices[reader].user))
        settle()
    }

    mutating func linked(by old: Int) -> Int {
        defer { settle() }
        return link(by: old)
    }

    mutating func makeGroupOfTwo() {
        createGroup(by: alice)
        settle()
        add([devices[bob].user], by: alice)
        settle()
    }

    func texts(_ device: Int) -> [String] { devices[device].database.texts }

    func notices(_ device: Int) -> [EncryptedSession.Notice] { devices[device].database.notices }

    /// All invariants hold, and all work gets done.
    mutating func expectGoodEnd(sourceLocation: SourceLocation = #_sourceLocation) {
        finish()
        #expect(violation == nil, sourceLocation: sourceLocation)
    }
}
