import RoostControl
import RoostCore
import RoostLog
import RoostRing

/// A copy of a node's data directory at some time.
struct DirectoryCopy {
    /// The node that it was copied from.
    let node: Int
    /// The files.
    let disk: VirtualDisk
    /// The end of its log; `nil` if parts of it are damaged.
    let recovered: UInt64?
}

/// Operators keep copies of data directories. They restore older states, and start copies next to the original.
///
/// Only copies that production promises to notice are used, see the page on data directories: either all other nodes
/// remember, on disk, more than the copy contains, or the original can be reached.
extension Simulation {
    private static let absenceMillisecondsMax = 15_000
    private static let restoreInterval = TimeSpan.seconds(2)
    private static let insightMillisecondsMax = 8_000

    /// Copies a node's current directory, including data that is not synced yet.
    mutating func copyDirectory(of index: Int) {
        let node = nodes[index]
        guard node.incarnation > 0, !node.isLost, !node.isRemoved, node.foreignDirectory == nil,
            !node.disk.isHarmed, node.disk.ring != nil
        else { return }
        guard let copy = directory(of: index) else { return }
        directoryCopies[node.host] = copy
        let end = copy.recovered ?? 0
        journal.note(
            .directoryCopied, UInt64(index), copy.disk.boot.rawValue, end,
            saying: "n\(index)'s directory is copied in incarnation \(copy.disk.boot), its log ends at \(end)")
    }

    private mutating func directory(of index: Int) -> DirectoryCopy? {
        let disk = nodes[index].disk.copied()
        let reading = disk.log.copied()
        let found = journal.require(try reading.recover { _ in }, .log, "n\(index)'s log cannot be read by another")
        return found.map {
            DirectoryCopy(node: index, disk: disk, recovered: $0.isEmpty ? reading.durablePosition : nil)
        }
    }

    /// Whether every other node remembers, on disk, more of a node than a copy of its directory contains.
    private mutating func isRemembered(_ copy: DirectoryCopy) -> Bool {
        let id = nodes[copy.node].id
        let incarnation = NodeIncarnation(boot: copy.disk.boot.next, process: 0, position: copy.recovered ?? 0)
        // A machine that starts for the first time remembers no other node.
        guard !nodes.occupants.contains(where: { nodes[$0].incarnation == 0 }) else { return false }
        var witnesses = 0
        // A removed node takes links until it learns of its removal.
        for node in nodes where node.incarnation > 0 && node.id != id && !node.isLost && (!node.isRemoved || node.isUp)
        {
            guard let bytes = node.disk.knownIncarnations else { return false }
            do throws(ByteReaderError) {
                guard let remembered = try KnownIncarnations(decoding: bytes).incarnation(of: id),
                    incarnation.rollback(by: remembered, recovered: copy.recovered) != nil
                else { return false }
            } catch {
                violate(.log, "n\(node.index) cannot read what it remembers of the others: \(error)")
            }
            if !node.isRemoved { witnesses += 1 }
        }
        return witnesses > 0
    }

    // MARK: Older states

    /// Replaces a node's directory by an earlier state and starts it. The latest state is kept.
    mutating func restore(_ index: Int) {
        let node = nodes[index]
        guard isFaulty, let copy = directoryCopies[node.host], copy.node == index, nodes.mayLose(index),
            !nodes.isAnyForeign,
            isRemembered(copy),
            let ring = nodes.epochs[0].record
        else {
            // Until then the other nodes may remember more.
            if isFaulty { agenda.add(.fault(.restore(node: index)), at: now + Simulation.restoreInterval) }
            return
        }
        crash(index)
        journal.note(
            .directoryRestored, UInt64(index), copy.disk.boot.rawValue,
            saying: "n\(index)'s directory is replaced by its state of incarnation \(copy.disk.boot)")
        node.keptDisk = node.disk
        node.disk = copy.disk.copied()
        node.foreignDirectory = .olderState
        // The other nodes have everything that it lacks, as if the disk were lost.
        node.disk.damagedSlots = Set(ring.slots.indices.map { Slot($0) })
        agenda.add(.restart(node: index), inMilliseconds: 200 + random.below(2000))
        durability.checkKept("n\(index) has an older directory")
    }

    /// Whether the directory on a node's machine may be started. If no node would notice the mistake, the operator
    /// notices it in time.
    mutating func isStartable(_ index: Int) -> Bool {
        let node = nodes[index]
        guard node.foreignDirectory == .olderState else {
            return node.foreignDirectory != .clone || node.incarnation == 0
        }
        // It may have run unnoticed before, and contain more now than when it was restored.
        if !node.disk.isRefused, let present = directory(of: index), isRemembered(present) { return true }
        setRight(index)
        return false
    }

    /// The process with a wrong directory has ended: an operator checks the reason.
    mutating func foreignNodeEnded(_ index: Int) {
        guard nodes[index].foreignDirectory == .olderState else { return }
        agenda.add(.setRight(node: index), inMilliseconds: 200 + random.below(Simulation.insightMillisecondsMax))
    }

    /// The operator restores the right directory, or gives it up as lost. Then another node uses the machine.
    mutating func setRight(_ index: Int) {
        let node = nodes[index]
        guard node.foreignDirectory == .olderState, !node.isUp, let disk = node.keptDisk else { return }
        node.foreignDirectory = nil
        node.keptDisk = nil
        node.disk = disk
        if isFaulty, random.below(2) == 0, nodes.mayLose(index) { return wipe(index) }
        journal.note(.setRight, UInt64(index), saying: "n\(index)'s right directory is brought back")
        start(index)
    }

    // MARK: Clones

    /// Starts a copy of a node's directory on another machine.
    mutating func clone(_ index: Int) {
        let node = nodes[index]
        guard let copy = directoryCopies[node.host], copy.node == index, !node.isLost, !node.isRemoved,
            node.foreignDirectory == nil,
            !nodes.isAnyForeign,
            let free = nodes.indices.first(where: { nodes.isClonesPlace($0) && nodes[$0].incarnation == 0 })
        else { return }
        let isNoticed = isRemembered(copy)
        guard isNoticed || node.isRunning else { return }
        if isNoticed, random.below(2) == 0 {
            cut(from: free, to: index, both: true)
            agenda.add(
                .fault(.heal(from: free, to: index, both: true)),
                inMilliseconds: random.below(Simulation.absenceMillisecondsMax))
        }
        journal.note(
            .cloned, UInt64(index), UInt64(free), copy.disk.boot.rawValue,
            saying: "a copy of n\(index)'s directory of incarnation \(copy.disk.boot) is started as n\(free)")
        nodes[free].becomeClone(of: node, disk: copy.disk.copied())
        start(free)
    }

    // MARK: The end

    /// Before the liveness phase, operators have found every wrong directory.
    mutating func stopForeignNodes() {
        for index in nodes.indices where nodes[index].foreignDirectory != nil {
            crash(index)
            setRight(index)
        }
    }
}
