import ArgumentParser
import Foundation
import RoostAdmin
import RoostOperator

/// `roost audit`
struct AuditCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit", abstract: "Show what operators have changed, on any node.",
        discussion: "The cluster keeps about 10,000 requests. Each is also a line in the log of the node that got it.")

    @OptionGroup var node: NodeOption
    @Option(help: "Only entries that contain this text.")
    var search: String?
    @Option(help: "The number of latest entries; 0 for all. (default: 100 on a terminal, otherwise all)")
    var limit: UInt32?
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        var answer: AuditAnswer = try await node.get("/admin/v1/audit", as: AuditAnswer.self)
        await RegionRemarks(node: node).printScope()
        if let text = search?.lowercased() {
            answer.entries.removeAll { !Self.row($0).joined(separator: " ").lowercased().contains(text) }
        }
        let total: Int = answer.entries.count
        answer.entries = answer.entries.suffix(UserSelection.pageSize(limit))
        if json {
            try printJSON(answer)
        } else if total == 0 {
            print("No entries.")
        } else {
            TextTable(["time", "by", "from", "node", "result", "request"], answer.entries.map(Self.row)).lines
                .forEach(Output.line)
            if answer.entries.count < total { Output.warning("--limit 0 shows all \(total) entries.") }
        }
        guard answer.complete else {
            throw Refused("entries may be missing, because too few nodes answer: see roost status, and the nodes' logs")
        }
    }

    private static func row(_ entry: AuditEntry) -> [String] {
        // After a timeout, the change may have been made.
        let result: String = entry.status < 400 ? "done" : entry.status < 500 ? "refused" : "unknown"
        let request: String = entry.request.replacingOccurrences(of: "POST /admin/v1/", with: "")
        return [entry.atMs.utcText, entry.by ?? "-", entry.from, entry.node, result, "\(request) \(entry.details)"]
    }
}
