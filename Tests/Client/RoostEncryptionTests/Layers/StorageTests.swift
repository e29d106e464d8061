import RoostCore
import RoostEncryption
import Testing

/// Tests that keys survive a restart.
@Suite struct StorageTests {
    @Test func `a store is restored from its records`() throws {
        var world = try World()
        try world.talk()
        _ = try world.send("skipped", from: world.alice, to: world.bob.user)
        try world.read(try world.send("read", from: world.alice, to: world.bob.user), by: world.bob)
        for reader in [world.alice, world.bob] {
            var store = try #require(world.stores[reader])
            let records = store.takeChanges().reduce(into: [KeyRecord: [UInt8]]()) { $0[$1] = store.bytes(of: $1) }
            #expect(records.count == 4)
            #expect(store.takeChanges().isEmpty)
            #expect(try KeyStore(records) == store)
        }
    }

    @Test func `damaged records are refused, and nothing traps`() throws {
        var world = try World()
        try world.talk()
        let store = try #require(world.stores[world.bob])
        let record = KeyRecord.contact(world.alice.user)
        let device = try #require(store.bytes(of: .device))
        let bytes = try #require(store.bytes(of: record))
        for count in 0..<bytes.count {
            #expect(throws: ByteReaderError.self) {
                try KeyStore([.device: device, record: Array(bytes.prefix(count))])
            }
        }
        for place in bytes.indices {
            // A changed key cannot be noticed here; it opens nothing.
            _ = code { _ = try KeyStore([.device: device, record: flipped(bytes, at: place, bit: 7)]) }
        }
        #expect(throws: ByteReaderError.self) { try KeyStore([:]) }
    }
}
