import RoostAPI
import RoostCore
import RoostOverview

extension BackupRunReport {
    private static let warningsMax: Int = 5

    /// Within the limits of a request, and of what is stored.
    package var shortened: BackupRunReport {
        var report: BackupRunReport = self
        (report.id, report.target) = (id.excerpt(bytesMax: 64), target.excerpt(bytesMax: 1024))
        (report.failure, report.lacks) = (failure.map(short), lacks.map(short))
        report.warnings = warnings?.prefix(Self.warningsMax).map(short)
        return report
    }
}

extension FollowerReport {
    /// Within the same limits.
    package var shortened: FollowerReport {
        var report: FollowerReport = self
        (report.target, report.failure) = (target?.excerpt(bytesMax: 1024), failure.map(short))
        return report
    }
}

private func short(_ text: String) -> String {
    text.split(separator: "\n").joined(separator: " ").excerpt(bytesMax: 400)
}
