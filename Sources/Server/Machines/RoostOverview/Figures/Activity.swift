import RoostCore

/// What clients do: totals since the start, or rates per second.
package struct Traffic: Codable, Equatable, Sendable {
    package var messagesIn: Double = 0
    package var messagesOut: Double = 0
    package var logins: Double = 0
    package var connections: Double = 0
    /// By error code, without the codes at 0.
    package var refusals: [String: Double] = [:]

    package init() {}

    var numbers: [Double] { [messagesIn, messagesOut, logins, connections] + refusals.values }

    func combined(with other: Traffic, by combine: (Double, Double) -> Double) -> Traffic {
        func value(_ left: Double, _ right: Double) -> Double { (combine(left, right) * 100).rounded() / 100 }
        var result = Traffic()
        result.messagesIn = value(messagesIn, other.messagesIn)
        result.messagesOut = value(messagesOut, other.messagesOut)
        result.logins = value(logins, other.logins)
        result.connections = value(connections, other.connections)
        for code in Set(refusals.keys).union(other.refusals.keys) {
            let number: Double = value(refusals[code] ?? 0, other.refusals[code] ?? 0)
            if number > 0 { result.refusals[code] = number }
        }
        return result
    }
}

/// The counters and histograms of a node. Those of several nodes add up.
package struct Activity: Codable, Sendable {
    package var traffic = Traffic()
    package var sent = Durations()
    package var delivery = Durations()
    package var sync = Durations()

    package init() {}

    static func + (left: Activity, right: Activity) -> Activity {
        var sum = Activity()
        sum.traffic = left.traffic.combined(with: right.traffic, by: +)
        sum.sent = left.sent + right.sent
        sum.delivery = left.delivery + right.delivery
        sum.sync = left.sync + right.sync
        return sum
    }
}

/// Turns a node's totals into its recent activity.
package struct ActivityWindow: Sendable {
    private static let seconds: UInt64 = 10

    /// At most one a second. Only the first one is older than the window.
    private var readings: [(at: Instant, totals: Activity)]

    package init(start: Instant) {
        readings = [(start, Activity())]
    }

    /// Returns the rates and the samples since the latest reading that is at least ten seconds old.
    package mutating func recent(totals: Activity, now: Instant) -> Activity {
        if let last = readings.last, now.since(last.at) >= .seconds(1) { readings.append((now, totals)) }
        while readings.count > 1, now.since(readings[1].at) >= .seconds(Self.seconds) { readings.removeFirst() }
        let (start, old) = readings[0]
        // A few events just after the start must not look like a high rate.
        let seconds: Double = max(now.since(start).inSeconds, Double(Self.seconds))
        var recent = Activity()
        recent.traffic = totals.traffic.combined(with: old.traffic) { max(0, $0 - $1) / seconds }
        recent.sent = totals.sent - old.sent
        recent.delivery = totals.delivery - old.delivery
        recent.sync = totals.sync - old.sync
        return recent
    }
}

extension TimeSpan {
    package var inSeconds: Double { Double(nanoseconds) / 1e9 }
}
