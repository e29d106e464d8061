import RoostCore

/// The space of a disk.
package struct DiskFigures: Codable, Equatable, Sendable {
    package let path: String
    package let freeBytes: Int
    package let totalBytes: Int
    /// The node refuses new data while less is free.
    package let reserveBytes: Int
    /// The time until then; `nil` if the disk does not fill.
    package var hoursLeft: Double?

    package init(path: String, freeBytes: Int, totalBytes: Int, reserveBytes: Int) {
        (self.path, self.freeBytes, self.totalBytes, self.reserveBytes) = (path, freeBytes, totalBytes, reserveBytes)
    }
}

/// Estimates when a disk is full, from its free space in the last hour.
package struct DiskForecast: Sendable {
    private static let readingsMin: Int = 11
    private static let readingsMax: Int = 61

    /// One a minute.
    private var readings: [(at: Instant, freeBytes: Double)] = []

    package init() {}

    /// Notes a reading, and returns it with the estimate.
    package mutating func completed(_ disk: DiskFigures, now: Instant) -> DiskFigures {
        if readings.last.map({ now.since($0.at) >= .seconds(60) }) ?? true {
            readings = readings.suffix(Self.readingsMax - 1) + [(now, Double(disk.freeBytes))]
        }
        guard readings.count >= Self.readingsMin else { return disk }
        // The slower half counts, so that one large file is no trend.
        let middle: Int = readings.count / 2
        let rate: Double = min(bytesPerSecond(0, middle), bytesPerSecond(middle, readings.count - 1))
        var disk: DiskFigures = disk
        if rate >= 1 { disk.hoursLeft = Double(max(0, disk.freeBytes - disk.reserveBytes)) / rate / 3600 }
        return disk
    }

    private func bytesPerSecond(_ first: Int, _ last: Int) -> Double {
        (readings[first].freeBytes - readings[last].freeBytes) / readings[last].at.since(readings[first].at).inSeconds
    }
}
