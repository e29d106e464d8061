/// How the regions differ in who may sign up. An account works in all of them, so the widest rules count.
package struct SignUpComparison: Codable, Sendable {
    /// A region that admits people whom another one refuses.
    package struct Gap: Codable, Sendable {
        package let region: String
        package let stricter: String
        /// Like `everybody`.
        package let admits: String

        package init(region: String, stricter: String, admits: String) {
            (self.region, self.stricter, self.admits) = (region, stricter, admits)
        }

        var text: String { "region \(region) lets \(admits) sign up, unlike \(stricter)" }
    }

    package let gaps: [Gap]
    /// The regions that do not answer, or whose release does not know the question.
    package let unasked: [String]
    /// Both in sentences.
    package let warnings: [String]

    package init(gaps: [Gap], unasked: [String]) {
        (self.gaps, self.unasked) = (gaps, unasked)
        warnings =
            gaps.map { "The \($0.text). Its accounts work in all regions: see `roost sign-up` there." }
            + unasked.map { "The region \($0) could not be asked who may sign up: see `roost sign-up` there." }
    }
}
