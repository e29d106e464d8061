import Foundation
import RoostCore
import RoostServerCore

/// The accounts of a cluster. This is kept beside its data for later runs.
struct Population: Codable, Sendable {
    var idleAccounts: Int
    var activePeople: Int
    var slots: Int
    var arePlain = false
    var madeAt = WallTime(unchecked: UInt64(Date.now.timeIntervalSince1970 * 1000))
    /// The memory of a node before it had accounts; `nil` until the filling is complete.
    var emptyNodeBytes: Int?

    private static let circlesAtOnce = 40

    var accounts: Int { idleAccounts + activePeople }

    func circles(_ kind: Circle.Kind) -> [Int] {
        Array(0..<(kind == .idle ? idleAccounts : activePeople) / Circle.size)
    }

    /// Up to `count` idle circles with this use, spread evenly over the log.
    func circles(_ use: Circle.Use, count: Int) -> [Int] {
        let all = circles(.idle).filter { Circle.Use(ofCircle: $0) == use }
        return count >= all.count ? all : (0..<count).map { all[$0 * all.count / count] }
    }

    func records(ofCircle index: Int, _ kind: Circle.Kind) throws -> [LogRecord] {
        guard let slots = SlotCount(self.slots) else { throw BenchFailure("no ring has \(self.slots) slots") }
        let time = madeAt - .milliseconds(UInt64(accounts - index))
        return try CircleRecords(circle: Circle(index, kind), time: time, slots: slots).logRecords(arePlain: arePlain)
    }

    /// Builds the records once, on all cores, and appends them to each log in the order of the sign-ups.
    func write(_ circles: [Int], _ kind: Circle.Kind, to logs: [StoppedLog]) async throws {
        let progress = Progress()
        defer { progress.end() }
        var batches = circles.chunks(of: Population.circlesAtOnce)[...]
        var building: [Task<[LogRecord], any Error>] = []
        let ahead = 2 * ProcessInfo.processInfo.activeProcessorCount
        while !batches.isEmpty || !building.isEmpty {
            while building.count < ahead, let batch = batches.popFirst() {
                building.append(Task { try batch.flatMap { try records(ofCircle: $0, kind) } })
                progress.show("writing accounts: \(batch.startIndex * Circle.size) of \(circles.count * Circle.size)")
            }
            let built = try await building.removeFirst().value
            for log in logs { try await log.append(built) }
        }
    }
}
