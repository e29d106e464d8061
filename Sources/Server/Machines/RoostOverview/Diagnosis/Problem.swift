import RoostCore

/// How soon an operator must act.
package enum Severity: String, Codable, Comparable, CaseIterable, Sendable {
    case ok
    /// Nothing has failed.
    case notice
    /// Messages flow, but something has failed or soon will.
    case warning
    /// Users are without service, or will be within hours.
    case critical

    package static func < (left: Severity, right: Severity) -> Bool {
        allCases.prefix { $0 != right }.contains(left)
    }
}

/// A problem before its start is known.
struct Finding {
    /// At equal severity this is the order of the page: causes, then their symptoms, then what hurts nobody yet.
    enum Kind: String, CaseIterable {
        case twoGenerations
        case noCluster, partition, noMajority, oneWayLinks, restore, nodeAway, brokenLink
        case diskFull, lossNotStored, slowDisk
        case dataLost, unreadable, damage, damagedFiles, memoryFull
        case regionAway, regionLink, wrongClock, clockJump, mediaFull, s3, push, reconnectStorm, slowNode, slowSent
        case sso, relay
        case backupFailed, backupLacks, backupTarget, backupWarns, backupLags, regionClosing, regionSignUp
        case diskFilling, certificate, epochs, oldBackup, drain, move, settings, noBackup, backupOnNodeDisk, fewCopies
    }

    var kind: Kind
    var severity: Severity
    var nodes: [OverviewNode] = []
    var cause: String
    var effect: String
    var advice: String
    var command: String
    var hint: String?
    /// `nil` if it counts from the first survey that has found it.
    var since: WallTime?
    /// It is shown only after this time, because it also occurs briefly in a healthy cluster.
    var patience = TimeSpan.seconds(0)
    /// A symptom that lasts gets worse, but keeps its place behind the causes.
    var escalation: (after: TimeSpan, to: Severity)?
}

/// What is wrong, whom it hurts, since when, and what to type.
package struct Problem: Codable, Equatable, Sendable {
    package let kind: String
    package let severity: Severity
    package let nodes: [String]
    package let sinceMs: WallTime
    package let cause: String
    package let effect: String
    package let advice: String
    package let command: String
    /// What to do if the command does not help.
    package let hint: String?
    package let sentence: String

    init(_ finding: Finding, since: WallTime, now: WallTime) {
        (kind, severity, nodes, sinceMs) = (finding.kind.rawValue, finding.severity, finding.nodes.map(\.name), since)
        (cause, effect, advice) = (finding.cause, finding.effect, finding.advice)
        (command, hint) = (finding.command, finding.hint)
        // These have no start, or their cause names a time of its own.
        let isTimeless: Bool = [.noCluster, .noBackup, .fewCopies, .certificate, .regionClosing, .regionSignUp]
            .contains(finding.kind)
        let start: String =
            isTimeless ? cause.prefix(1).uppercased() + cause.dropFirst() : "\(Words.since(since, now: now)), \(cause)"
        sentence = "\(start), so \(effect): \(advice) `\(command)`."
    }
}
