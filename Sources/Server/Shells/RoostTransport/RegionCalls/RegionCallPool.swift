import NIOCore
import RoostCore

/// Calls nodes by their peer addresses. The calls work before two regions are linked, and carry files without delaying
/// messages. A question may arrive twice.
public actor RegionCallPool {
    private struct Line {
        var idle: [any Channel] = []
        var open: Int = 0
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    /// The connections to one address, and the calls that wait for one.
    private static let (openMax, waitingMax): (Int, Int) = (16, 1024)

    private let tls: PeerTLS?
    private let loop: any EventLoop
    private var lines: [String: Line] = [:]

    /// Creates a pool whose connections run on this loop.
    public init(tls: PeerTLS?, loop: any EventLoop) { (self.tls, self.loop) = (tls, loop) }

    /// Returns the answer of the node at `host:port`.
    public func ask(_ address: String, _ question: [UInt8], by end: NIODeadline) async throws(RegionCallFailure)
        -> [UInt8]
    {
        try await enter(address)
        defer { leave(address) }
        guard .now() < end else { throw .busy }
        do {
            while let channel = lines[address]?.idle.popLast() {
                do {
                    return try await exchange(question, over: channel, of: address, by: end)
                } catch let failure as RegionCallFailure where failure.kind == .closed {
                    continue
                }
            }
            return try await dial(address, question, by: end)
        } catch {
            throw error as? RegionCallFailure ?? .silent
        }
    }

    private func exchange(_ question: [UInt8], over channel: any Channel, of address: String, by end: NIODeadline)
        async throws -> [UInt8]
    {
        let answer = try await loop.flatSubmit { RegionCallConnection.ask(question, over: channel, by: end) }.get()
        lines[address]?.idle.append(channel)
        return answer
    }

    private func dial(_ address: String, _ question: [UInt8], by end: NIODeadline) async throws -> [UInt8] {
        let found = try await PeerNames.system.endpoints(of: address, refreshedAfter: Redialling.nameAgeMax, on: loop)
            .get()
        for endpoint in found where .now() < end {
            do {
                // Without leaving the loop, so that the question is there when the handshake fails.
                let (channel, answer): (any Channel, [UInt8]) = try await loop.flatSubmit { [tls, loop] in
                    RegionCallConnection.dial(endpoint, tls: tls, on: loop).flatMap { channel in
                        // The channel sends its first bytes only after this callback.
                        loop.flatSubmit { RegionCallConnection.ask(question, over: channel, by: end) }
                            .map { (channel, $0) }
                    }
                }.get()
                lines[address]?.idle.append(channel)
                return answer
            } catch {
                if error is RegionCallFailure { throw error }
            }
        }
        throw RegionCallFailure.silent
    }

    private func enter(_ address: String) async throws(RegionCallFailure) {
        guard let line = lines[address], line.open >= Self.openMax else {
            return lines[address, default: Line()].open += 1
        }
        guard line.waiting.count < Self.waitingMax else { throw .busy }
        await withCheckedContinuation { lines[address]?.waiting.append($0) }
    }

    private func leave(_ address: String) {
        guard var line = lines[address] else { return }
        if line.waiting.isEmpty { line.open -= 1 } else { line.waiting.removeFirst().resume() }
        lines[address] = line.open == 0 && line.idle.isEmpty ? nil : line
    }
}
