extension Overview {
    private static let obstacleKinds: Set<Finding.Kind> = [
        .noCluster, .partition, .noMajority, .oneWayLinks, .restore, .diskFull, .slowDisk, .regionAway, .regionLink,
    ]

    /// What keeps accounts and rules from being read or changed, each with its remedy. A request has already failed, so
    /// a finding counts at once, unlike in ``problems``.
    package var obstacles: [String] {
        Diagnosis(self).findings
            .filter { Self.obstacleKinds.contains($0.kind) && ($0.severity == .critical || $0.kind == .regionLink) }
            .map(Self.obstacle)
    }

    /// The one of ``obstacles`` that a node knows without a survey.
    package static var restoreObstacle: String { obstacle(Diagnosis.restore(since: nil)) }

    private static func obstacle(_ finding: Finding) -> String {
        "\(finding.cause): \(finding.advice) `\(finding.command)`"
    }
}
