import RoostCore

/// Problems of disks.
extension Diagnosis {
    private static let syncMsMax: Double = 100
    /// One slow sync says nothing about the next.
    private static let syncsMin: Int = 3
    /// Fewer syncs of this length fit into the window.
    private static let longSyncMs: Double = 2500

    var diskFull: Finding? {
        let full: [OverviewNode] = members.filter(\.diskFull)
        guard let first = full.first else { return nil }
        let slots: Int = view.slots.withoutSpace
        return Finding(
            kind: .diskFull, severity: slots > 0 ? .critical : .warning, nodes: full,
            cause: "the disk\(full.count == 1 ? "" : "s") of \(full.phrase("is", "are")) full",
            effect: slots > 0
                ? "\(users(ofSlots: slots)) cannot get new messages"
                : "new messages lack a copy\(reassurance)",
            advice: "free space on \(full.names), starting with", command: showSpace(first.figures?.logDisk),
            hint: "Never delete files in the data directory. The node continues by itself.")
    }

    var mediaFull: Finding? {
        let full: [OverviewNode] = members.filter { node in
            !node.diskFull && node.figures?.mediaDisk.map { $0.freeBytes < $0.reserveBytes } == true
        }
        guard let first = full.first else { return nil }
        return Finding(
            kind: .mediaFull, severity: .warning, nodes: full,
            cause: "\(full.phrase("has", "have")) no disk space for files",
            effect: "users' uploads may fail", advice: "free space on \(full.names), starting with",
            command: showSpace(first.figures?.mediaDisk), hint: "A lower media-days keeps files for a shorter time.")
    }

    var diskFilling: Finding? {
        var soonest: (hours: Double, finding: Finding?) = (24, nil)
        for node in members where !node.diskFull {
            for (disk, content) in [(node.figures?.logDisk, "messages"), (node.figures?.mediaDisk, "files")] {
                guard let hours = disk?.hoursLeft, hours > 0, hours < soonest.hours else { continue }
                soonest.hours = hours
                soonest.finding = Finding(
                    kind: .diskFilling, severity: hours < 4 ? .critical : .warning, nodes: [node],
                    cause: "the disk of \(node.name) is filling up",
                    effect: "it will refuse users' \(content) in about \(Words.span(seconds: hours * 3600))",
                    advice: "free space on \(node.name), starting with", command: showSpace(disk))
            }
        }
        return soonest.finding
    }

    private func showSpace(_ disk: DiskFigures?) -> String {
        disk.map { "df -h \(Words.argument($0.path))" } ?? "df -h"
    }

    var slowDisk: Finding? {
        let slow: [(node: OverviewNode, cause: String)] = members.compactMap { node in
            guard let figures = node.figures else { return nil }
            if node.hasHangingDisk { return (node, "the disk of \(node.name) hangs") }
            guard let median = figures.sync.p50Ms, median > Self.syncMsMax,
                figures.sync.count >= Self.syncsMin || median > Self.longSyncMs
            else { return nil }
            return (node, "the disk of \(node.name) is slow (about \(Words.span(seconds: median / 1000)) for a sync)")
        }
        guard !slow.isEmpty else { return nil }
        let nodes: [OverviewNode] = slow.map(\.node)
        // Messages that never get their `sent` are in no histogram.
        let stalled: Int = view.slots.stalled
        return Finding(
            kind: .slowDisk, severity: slowSent != nil || stalled > 0 ? .critical : .warning, nodes: nodes,
            cause: Words.list(slow.map(\.cause)),
            effect: stalled > 0
                ? "\(users(ofSlots: stalled)) cannot get new messages"
                : slowSent?.effect ?? "senders wait whenever their message needs that copy",
            advice: "on \(nodes.names), check the disk with", command: "iostat -x 1",
            hint: "`sudo dmesg` shows errors of the device.")
    }

    /// It names no user, because the token that only reads sees it too.
    var dataLost: Finding? {
        let losses: [LossNote] = view.losses ?? []
        guard
            let worst = losses.first(where: \.mayUndoChanges) ?? losses.first(where: { !$0.isOnlyFiles })
                ?? losses.first(where: { !Loss.isDoubt($0.cause) })
        else {
            return losses.first.map {
                Finding(
                    kind: .dataLost, severity: .warning,
                    cause: $0.cause == Loss.uncheckedChanges
                        ? "the last changes may have gone with nodes that were given up"
                        : "a backup cannot tell whether the cluster has lost data",
                    effect: "users may miss data, and no backup is deleted", advice: "see what to do with",
                    command: "roost losses", since: $0.foundAtMs)
            }
        }
        let others: String = losses.count > 1 ? " (one of \(losses.count) losses)" : ""
        return Finding(
            kind: .dataLost, severity: worst.isOnlyFiles ? .warning : .critical,
            nodes: members.filter { node in losses.contains { $0.node == node.name } },
            cause: "\(worst.node) has lost \(worst.summary)\(others)",
            effect: worst.mayUndoChanges
                ? "users may miss data, changes may be undone, and sign-up refuses names that may be lost"
                : "some users do not get what was sent to them",
            advice: "see whose it was, and what to do, with", command: "roost losses",
            hint: losses.contains { $0.cause == Loss.uncheckedRegion }
                ? "A link or an unlink of regions is not complete. If it has ended, run it again."
                : "This stays until you accept it. Meanwhile the damaged files and all backups are kept.",
            since: worst.foundAtMs)
    }

    var unreadable: Finding? {
        let failing: [OverviewNode] = members.filter { $0.figures?.readFailure != nil }
        guard let first = failing.first, let reason = first.figures?.readFailure else { return nil }
        return Finding(
            kind: .unreadable, severity: .warning, nodes: failing,
            cause: "\(first.name) cannot read a part of its data (\(reason))",
            effect: "users may wait for that data, its damage stays unnoticed, and a change of the ring may not end",
            advice: "on \(failing.names), find the reason with", command: Self.readLog,
            hint: "Check the rights of the files, and the limit of open files. The node keeps trying.")
    }

    /// While the log waits for the record, its disk counts as hanging.
    var lossNotStored: Finding? {
        let failing: [OverviewNode] = members.filter { $0.figures?.lossFailure != nil }
        guard let first = failing.first, let failure = first.figures?.lossFailure else { return nil }
        let isWaiting: Bool = failing.contains(where: \.hasHangingDisk)
        return Finding(
            kind: .lossNotStored, severity: isWaiting ? .critical : .warning, nodes: failing,
            cause: "\(first.name) \(failure)",
            effect: isWaiting ? "it stores nothing for its users" : "it may forget what users have lost",
            advice: "on \(failing.names), check the disk with", command: "sudo dmesg",
            hint: "Check the free space, and the rights of the data directory. The node keeps trying.")
    }

    var damagedFiles: Finding? {
        let damaged: [OverviewNode] = members.filter { $0.figures?.filesInRepair ?? 0 > 0 }
        guard let most = damaged.compactMap({ $0.figures?.filesInRepair }).max() else { return nil }
        return Finding(
            kind: .damagedFiles, severity: .warning, nodes: damaged,
            cause: "\(damaged.phrase("has", "have")) \(Words.count(most, "damaged or missing file"))",
            effect: "some users' files lack a copy for now", advice: "on \(damaged.names), check the disk with",
            command: "sudo dmesg", hint: "The repair needs free space, and an answer from each other owner.")
    }

    var damage: Finding? {
        let damaged: [OverviewNode] = members.filter { $0.slotsQuarantined > 0 }
        guard !damaged.isEmpty else { return nil }
        // A damaged copy answers no reads.
        let isCovered: Bool = 2 * (damaged.count + view.away.count) < view.slots.copies
        return Finding(
            kind: .damage, severity: isCovered ? .warning : .critical, nodes: damaged,
            cause: "\(damaged.phrase("repairs", "repair")) a damaged log",
            effect: isCovered ? "some users' data lacks a copy for now" : "some users may get no messages",
            advice: "on \(damaged.names), check the disk with",
            command: "sudo dmesg")
    }
}
