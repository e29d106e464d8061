import Foundation
import RoostConnection
import RoostDevice
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// A disk that is filled to the last byte.
    @Suite(.serialized, .enabled(if: geteuid() == 0, "mounting a disk for a test needs root")) struct FullDisks {
        @Test(.timeLimit(.minutes(1)))
        func `a node starts on a full disk, and people can read their waiting messages`() async throws {
            let cluster = try TestCluster(1)
            let disk = SmallDisk(path: cluster[1].dataDirectory.path, mebibytes: 128)
            do {
                try await disk.open()
                try await cluster.start()
                try await cluster.join()
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                let texts = (1...20).map { "number \($0)" }
                for text in texts { await alice.say(text, to: bob) }
                try await alice.all(.sent)
                await alice.disconnect()

                try await cluster[1].kill()
                try await disk.fill(spare: 0)
                try await cluster[1].start()
                try await bob.connect(to: cluster[1])
                try await wait(for: "bob to have everything") { await bob.received == texts }
                try await cluster.empty()
                try disk.free()
                await bob.disconnect()
            } catch {
                cluster.printLogs()
                await cluster.end(unmounting: disk)
                throw error
            }
            await cluster.end(unmounting: disk)
        }
    }
}

extension TestCluster {
    fileprivate func end(unmounting disk: SmallDisk) async {
        for node in nodes { await node.signal(SIGKILL) }
        do {
            for node in nodes { _ = try await node.end() }
        } catch {
            print("\(error)")
        }
        await disk.close()
        await end()
    }
}
