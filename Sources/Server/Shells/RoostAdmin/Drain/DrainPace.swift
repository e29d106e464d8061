import RoostAPI

/// The times of a drain, in seconds.
public struct DrainPace: Codable, Sendable {
    /// The default time that load balancers get.
    public static let noticeDefault: Int = 15
    /// The longest such time.
    public static let noticeMax: Int = 3600
    /// The default time over which the clients leave.
    public static let overDefault: Int = 300
    /// The longest such time.
    public static let overMax: Int = 86_400

    package let noticeS: Int
    package let overS: Int

    init(noticeS: Int?, overS: Int?) throws(Denial) {
        self.noticeS = noticeS ?? DrainPace.noticeDefault
        self.overS = overS ?? DrainPace.overDefault
        guard (0...DrainPace.noticeMax).contains(self.noticeS) else {
            throw .badAdminRequest("noticeS must be 0 to \(DrainPace.noticeMax)")
        }
        guard (0...DrainPace.overMax).contains(self.overS) else {
            throw .badAdminRequest("overS must be 0 to \(DrainPace.overMax)")
        }
    }
}
