import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore

/// A name is created in one region, at most one region serves a user, and the others keep nothing of it in the end.
package final class HomeCheck: Checker {
    let scene: Scene
    /// The marks of users that each process has acted on. Its log may have refused them.
    private var marks: [Int: [Address: RegisterState]] = [:]

    package init(scene: Scene) { self.scene = scene }

    func restarted(_ index: Int) { marks[index] = nil }

    /// Checks the records that a replica is about to log. It already acts on them.
    package func checkHomes(_ records: [LogRecord], on index: Int, arrived: (_ user: Address, _ region: Int) -> Void) {
        for record in records where record.kind == ReplicaRecord.Kind.register.rawValue {
            guard case .register(let key, let state) = record.contents?.record, !state.value.isEmpty else { continue }
            let region: Int = nodes.region(of: index)
            if key == key.whole, !nodes.homes.stored(key, in: region) {
                return violate(.names, "n\(index) creates \(key) in a second region")
            }
            guard key.isHomeMark, let mark = HomeMark(stored: state.value) else { continue }
            journal.note(
                .home, UInt64(index), mark.version,
                saying: "n\(index) marks \(key.whole) as \(mark.stage), version \(mark.version)")
            marks[index, default: [:]][key] = marks[index]?[key]?.merged(with: state) ?? state
            noteWipe(by: mark, at: key, on: index)
            if nodes.homes.marked(mark, of: key.whole, in: region) { arrived(key.whole, region) }
        }
    }

    /// A register's record is on stable storage. The cleaner may have moved it behind the mark that wipes it.
    func homeSynced(_ key: Address, on index: Int) {
        guard nodes.homes.movers.contains(key.whole) else { return }
        let home: Address = key.whole.part(.home)
        for value in [nodes[index].disk.index.register(home).value, marks[index]?[home]?.value ?? []] {
            if let mark = HomeMark(stored: value) { noteWipe(by: mark, at: home, on: index) }
        }
    }

    private func noteWipe(by mark: HomeMark, at key: Address, on index: Int) {
        if mark.stage == .gone { nodes[index].disk.index.giveUp { $0 != key && $0.whole == key.whole } }
    }

    /// The regions in which a majority of the owners has the account on disk, and no fence.
    private func servingRegions(of user: Address) -> [Int] {
        nodes.epochs.indices.filter { region in
            guard let ring = nodes.epochs[region].ring else { return false }
            let slot: Slot = ring.slot(of: user)
            let owners: [Int] = ring.owners(of: slot).current.compactMap { nodes.places[$0] }
            let serving: Int = owners.count { owner in
                let disk: VirtualDisk = nodes[owner].disk
                let mark: HomeMark? = HomeMark(stored: disk.index.register(user.part(.home)).value)
                return mark?.stage ?? .here == .here && !disk.index.register(user).value.isEmpty
                    && !disk.damagedSlots.contains(slot)
            }
            return 2 * serving > owners.count
        }
    }

    /// Checks the users of a slot, after a node has synced one of its registers.
    func checkSingleHomes(after record: LogRecord, on index: Int) {
        guard record.kind == ReplicaRecord.Kind.register.rawValue else { return }
        for user in nodes.homes.movers where nodes[index].table?.slot(of: user) == record.slot {
            checkSingleHome(of: user)
        }
    }

    func checkSingleHome(of user: Address) {
        let serving: [Int] = servingRegions(of: user)
        guard serving.contains(where: { $0 != nodes.homes.region(of: user) }) else { return }
        violate(
            .homes, "\(user) is at home in region \(nodes.homes.region(of: user) ?? -1), and is served in \(serving)")
    }

    // MARK: The end

    /// The first move that has not come to an end; `nil` if there is none.
    var unfinishedMove: String? {
        guard !nodes.homes.movers.isEmpty else { return nil }
        if nodes.isMoving { return "a node still works on a move" }
        for user in nodes.homes.movers {
            guard servingRegions(of: user).count == 1 else { return "\(user) is served in \(servingRegions(of: user))" }
            for node in nodes where node.isUp && nodes.homes.isFormer(nodes.region(of: node.index), of: user) {
                guard let record = remains(of: user, on: node) else { continue }
                return "n\(node.index) is not the home, and keeps \(record)"
            }
        }
        return nil
    }

    /// A record of a user, other than its mark, that the cleaner of a node would keep.
    private func remains(of user: Address, on node: SimulatedNode) -> ReplicaRecord? {
        guard let slot = node.table?.slot(of: user) else { return nil }
        for stored in node.disk.log.segments.lazy.flatMap(\.records) where stored.record.slot == slot {
            guard let (record, items) = stored.record.contents else { continue }
            if record.isData(of: user), node.shard.isLive(record, at: stored.location) { return record }
            for item in items where item.record.isData(of: user) {
                if node.shard.isLive(item, inBundleOf: user, slot: slot, at: stored.location) { return item.record }
            }
        }
        return nil
    }
}

extension Address {
    var isHomeMark: Bool { kind == .part && self == whole.part(.home) }
}

extension ReplicaRecord {
    /// Shared bodies do not count: the check of waiting messages finds those.
    fileprivate func isData(of user: Address) -> Bool {
        self.user.map { $0.whole == user && !$0.isHomeMark } ?? false
    }
}
