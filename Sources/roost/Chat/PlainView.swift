import Foundation
import RoostConnection
import RoostDevice

/// Reads and prints plain lines: for scripts, or without a terminal.
final class PlainView: ChatView {
    private var lastConnection = ""
    private var lastStanding = ""

    init(events: AsyncStream<ChatEvent>.Continuation) {
        let reader = Thread {
            while let line = readLine() { events.yield(.line(line)) }
            events.yield(.inputEnded)
        }
        reader.start()
    }

    func show(_ lines: [ChatLine], changed: [Int], status: ChatStatus) {
        if status.connection != lastConnection {
            lastConnection = status.connection
            write("* \(status.connection)")
        }
        if status.standing != lastStanding {
            lastStanding = status.standing
            if let peer = status.peer, !status.standing.isEmpty { write("* \(peer): \(status.standing)") }
        }
        for line in changed.map({ lines[$0] }) {
            switch line.kind {
            case .own(let id, let tick): write("#\(id) \(ChatLine.mark(tick)) \(line.peer)< \(line.shown)")
            case .refused(let reason): write("! not sent to \(line.peer): \(line.shown) (\(reason))")
            case .received: write("\(line.peer)> \(line.shown)")
            case .elsewhere(let sent):
                write("elsewhere \(sent.map { "\(ChatLine.mark($0.tick)) " } ?? "")\(line.peer)< \(line.shown)")
            case .note: write("* \(line.shown)")
            }
        }
    }

    func handle(_ keys: [UInt8]) -> [ChatInput] { [] }

    func close() {}

    private func write(_ text: String) {
        Output.line(text)
    }
}
