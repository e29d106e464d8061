import ArgumentParser
import Foundation
import RoostConnection
import RoostCore
import RoostPrograms

struct FloorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "floor", abstract: "Run the same load on a bare relay: no log, no accounts, one event loop.",
        discussion: """
            The relay uses the same frames over NIO's own WebSocket codec. It answers `send` with `sent`, passes the \
            message to the pair's receiver, and turns its `ack` into a `receipt`. No server for this protocol on the \
            same libraries can be faster.
            """)

    @OptionGroup var load: LoadOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        try OpenFiles.require(load.pairs * 2)
        let input: Pipe = Pipe()
        let (lines, words) = AsyncStream<String>.makeStream()
        let relay: Program = try await Program([Program.ownPath, "relay"], input: input, output: .lines(words))
        // The relay also ends when its input closes, so the pipe must live until here.
        defer { withExtendedLifetime(input) { relay.signal(SIGTERM) } }
        let line: String = await lines.first { _ in true } ?? ""
        guard let port = Int(line.trimmingCharacters(in: .whitespacesAndNewlines)), port > 0 else {
            throw BenchFailure("the relay did not start: \(line)")
        }
        let address = NodeAddress(host: "127.0.0.1", port: port)
        let plans = (0..<load.pairs).map { index in
            PairPlan(
                index: index, stream: StreamID(UInt64(index) + 1),
                sender: RelayServer.credentials(UInt64(index) * 2),
                receiver: RelayServer.credentials(UInt64(index) * 2 + 1), senderNode: address, receiverNode: address)
        }
        let server = ServerProcess(pid: Int(relay.id), name: "relay")
        let outcome = try await LoadRun(
            options: load, target: RoostTarget(encoding: load.encoding), plans: plans, servers: [server]
        ).run()
        try finish(
            LoadReport(kind: "floor", nodes: [address.description], options: load, outcome: outcome), output)
    }
}
