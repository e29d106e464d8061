import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport

/// What all nodes know of a file that its owners lack. A slot can change all its owners before its files follow.
struct FileSearch: Sendable {
    private typealias Vote = CallResult<MediaReply>.Vote

    /// The nodes besides the owners that have a record of it, at most three; `nil` for none.
    let holders: Owners?
    /// By all records together, because an owner may know of a deletion that a holder has missed.
    let isKept: Bool

    init(for file: FileID, besides owners: Owners, through media: MediaGateway) async {
        let linked: [NodeID] = await media.linkedNodes()
        let nodes: [NodeID] = linked.allSatisfy(owners.contains) ? [] : linked
        let votes: [Vote] = await withTaskGroup(of: [Vote].self) { group in
            for start in stride(from: 0, to: nodes.count, by: Owners.countMax) {
                let some: Owners = Owners(Array(nodes[start...].prefix(Owners.countMax)))
                group.addTask { await media.askBriefly(.describe(file), of: some).accepted }
            }
            var all: [Vote] = []
            for await votes in group { all += votes }
            return all
        }
        let found: [Vote] = votes.filter {
            if case .file(let record) = $0.answer.answer { record.isRecord(of: file) } else { false }
        }
        let others: [NodeID] = found.map(\.owner).filter { !owners.contains($0) }
        holders = others.isEmpty ? nil : Owners(Array(others.prefix(Owners.countMax)))
        isKept = CallResult(.reached, accepted: found).record?.isKept(at: ExpiryClock.now) ?? false
    }
}
