import ArgumentParser
import Foundation
import Glibc
import NIOCore
import NIOPosix
import RoostConnection

struct StormSocketsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "storm-sockets", abstract: "Run some of the sockets of `storm` in a separate process.",
        shouldDisplay: false)

    func run() async throws {
        guard let line = readLine(strippingNewline: true) else { throw BenchFailure("no plan on standard input") }
        let plan = try JSONDecoder().decode(StormPlan.self, from: Data(line.utf8))
        // The parent holds the other end of standard input: when that closes, this process ends.
        Thread.detachNewThread {
            while readLine() != nil {}
            Glibc.exit(0)
        }
        try OpenFiles.require(plan.devices.count)
        let first = try NodeAddress(plan.first)
        let next = try plan.next.map { try NodeAddress($0) }
        let spread = plan.spreadMilliseconds
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let pool = try await loop.submit {
            NIOLoopBound(ReconnectPool(eventLoop: loop, next: next, spreadMilliseconds: spread), eventLoop: loop)
        }.get()
        try await loop.submit { pool.value.startPings() }.get()
        for batch in plan.devices.chunks(of: 64) {
            let opening = try await loop.submit { batch.map { pool.value.add($0).connect(to: first) } }.get()
            for future in opening { try await future.get() }
            try await say(pool, on: loop)
        }
        while true {
            let counts = try await say(pool, on: loop)
            if counts.outcome != nil { break }
            try await Task.sleep(for: .milliseconds(100))
        }
        try await loop.submit { pool.value.close() }.get()
        try await Task.sleep(for: .milliseconds(200))
    }

    @discardableResult
    private func say(_ pool: NIOLoopBound<ReconnectPool>, on loop: any EventLoop) async throws -> StormMessage {
        let counts = try await loop.submit {
            var counts = pool.value.counts
            counts.outcome = pool.value.outcome
            return counts
        }.get()
        // `print` with `fflush` would wait for the lock of standard input, which another thread holds while it waits
        // for the end of the input.
        try FileHandle.standardOutput.write(contentsOf: JSONEncoder().encode(counts) + Data("\n".utf8))
        return counts
    }
}
