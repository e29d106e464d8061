import RoostAPI
import RoostCore
import RoostOverview

extension BackupRunReport {
    private static let textBytesMax: Int = 400
    private static let warningsMax: Int = 5

    /// Within the limits of a request, and of what is stored.
    package var shortened: BackupRunReport {
        func short(_ text: String) -> String {
            text.split(separator: "\n").joined(separator: " ").excerpt(bytesMax: Self.textBytesMax)
        }
        var report: BackupRunReport = self
        (report.id, report.target) = (id.excerpt(bytesMax: 64), target.excerpt(bytesMax: 1024))
        (report.failure, report.lacks) = (failure.map(short), lacks.map(short))
        report.warnings = warnings?.prefix(Self.warningsMax).map(short)
        return report
    }
}
