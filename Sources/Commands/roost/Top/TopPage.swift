import Foundation
import RoostCore
import RoostOperator
import RoostOverview

/// The overview as text. The most urgent part comes first, because a terminal may cut off the rest.
struct TopPage {
    private static let plotWidth: Int = 24

    let view: Overview

    var lines: [String] {
        let head: String =
            "\(view.node) at \(Words.timeOfDay(view.atMs)): \(Words.count(view.accounts, "account")), "
            + Words.count(view.sessions, "connection")
        let changes: [String] = view.changes.prefix(5).map { "\(age($0.atMs)) ago: \($0.text)" }
        let parts: [[String]] = [
            [head] + view.problemLines(withHints: false), nodes, view.regionLines, figures, details, changes,
        ]
        return Array(parts.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    private var nodes: [String] {
        table(["NODE", "STATE", "FOR", "CLIENTS", "FREE", "MEMORY", "MAY STOP"]) { node in
            [
                node.name, node.state, age(node.sinceMs), node.answers ? "\(node.sessions)" : nil,
                node.figures?.logDisk.map { ByteCount.text($0.freeBytes) }, node.memoryBytes.map(ByteCount.text),
                node.answers ? (node.safeToStop ? "yes" : "no") : nil,
            ]
        }
    }

    private var details: [String] {
        table(["NODE", "RELEASE", "ZONE", "IN/S", "LOGINS/S", "SENT P99", "SYNC P99", "PAUSE"]) { node in
            let own: NodeFigures? = node.figures
            return [
                node.name, node.release, node.zone, own.map { number($0.traffic.messagesIn) },
                own.map { number($0.traffic.logins) }, time(own?.sent.p99Ms), time(own?.sync.p99Ms),
                time(own?.pauseMaxMs),
            ]
        }
    }

    private func table(_ headings: [String], _ row: (OverviewNode) -> [String?]) -> [String] {
        TextTable(headings, view.nodes.map { node in row(node).map { $0 ?? "-" } }).lines
    }

    private var figures: [String] {
        let (traffic, slots) = (view.traffic, view.slots)
        let rows: KeyValuePairs<String, [String?]> = [
            "Messages": [
                plot { $0.messagesIn } + "\(number(traffic.messagesIn))/s in", "\(number(traffic.messagesOut))/s out",
            ],
            "Sent": [plot { $0.sentP99Ms ?? 0 } + "p50 \(time(view.sent.p50Ms))", "p99 \(time(view.sent.p99Ms))"],
            "Logins": [plot { $0.logins } + "\(number(traffic.logins))/s"],
            "Delivery": ["p50 \(time(view.delivery.p50Ms))", "p99 \(time(view.delivery.p99Ms))"],
            "Refused": traffic.refusals.sorted { $0.value > $1.value }.map { "\($0.key) \(number($0.value))/s" },
            "Slots": [
                "\(slots.total)", "\(slots.withoutMajority) without a majority", "\(slots.oneCopy) with one copy",
            ],
            "Move": move,
            "Waiting": [
                Words.count(view.waiting.messages, "message"),
                view.waiting.oldestAtMs.map { "the oldest for \(age($0))" },
            ],
            "Fullest": view.waiting.fullest.map { "\($0.user) \($0.messages)" },
            "Backup": [
                view.backup.map { "\(age($0.atMs)) ago" } ?? (view.backupKnown ? "none" : "unknown"),
                view.follower.map { "changes \(age($0.savedAtMs)) ago" },
            ],
            "Time left": timeLeft,
            "Services": view.services.map { "\($0.name) \($0.word)" },
        ]
        return rows.compactMap { name, parts in
            let text: String = parts.compactMap { $0 }.joined(separator: ", ")
            return text.isEmpty ? nil : name.padding(toLength: 11, withPad: " ", startingAt: 0) + text
        }
    }

    private var move: [String?] {
        guard let move = view.ring?.move else { return [] }
        return [
            "\(move.left) of \(move.planned) copies left", move.isPaused ? "paused" : nil,
            move.secondsLeft.map { "about \(Words.span(seconds: $0))" },
            move.bytesPerSecondMax > 0 ? "at most \(ByteCount.rate(Double(move.bytesPerSecondMax)))" : nil,
        ]
    }

    private var timeLeft: [String?] {
        let all: [NodeFigures] = view.members.compactMap(\.figures)
        let hours: KeyValuePairs<String, [Double]> = [
            "disk for messages": all.compactMap { $0.logDisk?.hoursLeft },
            "disk for files": all.compactMap { $0.mediaDisk?.hoursLeft },
            "certificate": all.flatMap(\.certificates).map { $0.daysLeft * 24 },
        ]
        return hours.map { name, values in
            values.min().map { "\(name) \($0 > 0 ? Words.span(seconds: $0 * 3600) : "none")" }
        }
    }

    /// The last two minutes, from 0 to their highest value.
    private func plot(_ value: (HistoryPoint) -> Double) -> String {
        let bars: [Character] = Array("▁▂▃▄▅▆▇█")
        let values: [Double] = view.history.suffix(Self.plotWidth).map { max(0, value($0)) }
        let top: Double = max(values.max() ?? 0, 1)
        return String(values.map { bars[Int($0 / top * Double(bars.count - 1))] }) + "  "
    }

    private func number(_ value: Double) -> String { String(format: value < 10 ? "%.1f" : "%.0f", value) }

    private func time(_ milliseconds: Double?) -> String { milliseconds.map { "\(number($0)) ms" } ?? "-" }

    private func age(_ time: WallTime) -> String {
        TimeLeft.text(seconds: view.atMs.since(time).inSeconds) ?? "over a year"
    }
}

extension Overview.Service {
    fileprivate var word: String {
        guard failingOn.isEmpty else { return "FAILS" }
        return hasWorked.map { $0 ? "works" : "failed last time" } ?? "not used yet"
    }
}
