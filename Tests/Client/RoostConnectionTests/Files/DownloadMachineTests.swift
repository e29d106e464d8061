import RoostConnection
import RoostCore
import RoostFiles
import Testing

/// Tests the rules of a download without a socket.
@Suite struct DownloadMachineTests {
    private static let nodes = [NodeAddress(host: "a", port: 1), NodeAddress(host: "b", port: 1)]
    private let first = DownloadMachineTests.nodes[0]

    private func machine(offset: Int = 0) -> DownloadMachine {
        DownloadMachine(size: 100, offset: offset, nodes: DownloadMachineTests.nodes, seed: 1)
    }

    @Test func `a download reads, checks and ends`() {
        var machine = machine()
        #expect(machine.first == .read(first, from: 0))
        #expect(machine.next(after: .received(upTo: 40)) == .read(first, from: 40))
        #expect(machine.next(after: .received(upTo: 100)) == .check)
        #expect(machine.next(after: .checked(isRight: true)) == .finished)
    }

    @Test func `a download continues with what is there`() {
        #expect(machine(offset: 30).first == .read(first, from: 30))
        #expect(machine(offset: 100).first == .check)
        #expect(machine(offset: 101).first == .read(first, from: 0))
    }

    @Test func `a wrong copy is loaded again from another node, but not for ever`() {
        var machine = machine(offset: 100)
        for _ in 0..<2 {
            guard case .wait = machine.next(after: .checked(isRight: false)) else {
                Issue.record("no wait")
                return
            }
            guard case .read(_, from: 0) = machine.next(after: .waited) else {
                Issue.record("not from the beginning")
                return
            }
            _ = machine.next(after: .received(upTo: 100))
        }
        #expect(machine.next(after: .checked(isRight: false)) == .failed(.damaged(.wrongID)))
    }

    @Test func `a missing file ends the download, a busy node does not`() {
        var machine = machine()
        guard case .wait = machine.next(after: .refused(TransferAnswer(status: 503))) else {
            Issue.record("no wait")
            return
        }
        #expect(machine.next(after: .waited) == .read(DownloadMachineTests.nodes[1], from: 0))
        #expect(
            machine.next(after: .refused(TransferAnswer(status: 404, code: "MEDIA_GONE"))) == .failed(.gone))
    }

    @Test func `nodes that send nothing are given up`() {
        var machine = machine()
        var waits = 0
        while case .wait = machine.next(after: .received(upTo: 0)), waits < 100 {
            waits += 1
            _ = machine.next(after: .waited)
        }
        #expect(waits == 14)
    }
}
