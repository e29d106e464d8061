import Foundation
import Logging
import RoostConnection
import RoostConsensus
import RoostCore
import RoostFrames
import RoostLog
import RoostMessages
import RoostNemesis
import RoostPrograms
import RoostServerCore
import RoostStorage
import Testing

extension ClusterProcessTests {
    /// Data that a later release, or a fault, has left in a directory.
    @Suite(.serialized) struct UnreadableData {
        @Test func `a directory that cannot be read is refused with exit code 3, and its data stays as it is`()
            async throws
        {
            try await TestCluster.run(1) { cluster in
                let node = cluster[1]
                _ = try await cluster.register("alice")
                _ = try await node.stop()
                try append(LogRecord(slot: Slot(0), kind: 29, head: [1]), to: node)
                try await refuses(
                    cluster, saying: "Start the node with the release that ran", writing: ["lock", "ports.json"])

                let directory = try DataDirectory.open(node.dataDirectory.path)
                let ring = try #require(try directory.read("ring"))
                try directory.write("ring", [200] + ring.dropFirst())
                directory.close()
                try await refuses(cluster, saying: "too old", writing: [])

                for name in ["ring", "ring.copy"] {
                    try Data([1, 2, 3]).write(to: node.dataDirectory.appending(path: name))
                }
                try await refuses(cluster, saying: "restore the file", writing: [])
            }
        }

        @Test func `a register that cannot be decoded is logged and counted, and its token is not called invalid`()
            async throws
        {
            try await TestCluster.run(1) { cluster in
                let node = cluster[1]
                let alice = try await cluster.register("alice")
                _ = try await node.stop()
                let ballot = Ballot(round: 1 << 30, proposer: UniqueID(high: 1, low: 1))
                let state = RegisterState(promised: ballot, accepted: ballot, value: [200, 1, 2])
                let slot = try #require(SlotCount(TestCluster.slots)).slot(of: "alice")
                let key = try #require(Address("alice"))
                try append(ReplicaRecord.register(key: key, state).logRecord(slot: slot), to: node)
                try await node.start()
                try await cluster.ready([node])

                try await wait(for: "the register's name in the log") { try node.logText().contains("first=alice") }
                let metrics = String(decoding: try await node.operators().get("/metrics"), as: UTF8.self)
                #expect(metrics.contains("roost_registers_unreadable_total 1"))
                let client = try await RawClient.connect(to: node)
                #expect(try await client.refusal(of: .hello(.init(token: alice.token))).code == .unavailable)
            }
        }

        @Test func `the log knows which kinds of records belong to many slots`() {
            for kind in ReplicaRecord.Kind.allCases {
                #expect(LogFormat.isOfManySlots(kind: kind.rawValue) == "\(kind)".lowercased().hasSuffix("fanout"))
            }
        }

        private func append(_ record: LogRecord, to node: ClusterNode) throws {
            let directory = try DataDirectory.open(node.dataDirectory.path)
            defer { directory.close() }
            var options = LogOptions(shardCount: 1, freeBytesMin: 1)
            options.reservesSpace = false
            let log = try LogService.open(
                directory, options: options, logger: Logger(label: "test"), replay: { _ in }, completions: { _, _ in })
            #expect(log.append([record], durability: .durable, shard: 0, token: 1))
            log.close()
        }

        /// `writing` names the files that may change.
        private func refuses(_ cluster: TestCluster, saying text: String, writing: [String]) async throws {
            let path = cluster[1].dataDirectory.path
            func contents() throws -> [String: Data?] {
                let names = try FileManager.default.subpathsOfDirectory(atPath: path)
                // The reserves are long files of zeros.
                let data = names.filter { !writing.contains($0) && !$0.hasSuffix("reserve") }
                return Dictionary(
                    uniqueKeysWithValues: data.map { ($0, FileManager.default.contents(atPath: "\(path)/\($0)")) })
            }
            let before = try contents()
            let refusal = try await cluster.refusal(of: cluster[1])
            #expect(refusal.code == 3 && refusal.printed.contains(text), "\(refusal.printed)")
            let changed = try contents().filter { before[$0.key] != $0.value }.keys
            #expect(changed.isEmpty, "\(Array(changed))")
        }
    }
}
