import RoostCore
import RoostTransport

/// What a node knows of the programs that the cluster's members run.
public protocol MemberReleases: Sendable {
    /// The names of the members whose release has no sign-up modes, and of those whose release is unknown.
    func withoutAdmission() async -> (older: [String], unknown: [String])

    /// The names of the members that do not answer now, and the largest difference between the others' clocks.
    func rollCall() async -> (silent: [String], clockSpreadSeconds: UInt64)
}

extension MemberReleases {
    /// Includes the time that the members take to answer.
    private static var clockSpreadSecondsMax: UInt64 { 5 }

    /// Throws unless every member would keep old messages from the next holder of a name.
    package func allowRelease(of name: UserName) async throws(Denial) {
        let (silent, spread) = await rollCall()
        guard spread <= Self.clockSpreadSecondsMax else {
            throw Denial(
                .conflict, .clocksDiffer, "the nodes' clocks differ by \(spread) s: set them right, then retry")
        }
        if let silent = silent.first {
            throw Denial(
                .unavailable, .unavailable,
                "\(silent) does not answer, and may still have messages for \(name): start it or forget it first")
        }
        try await refuseOlderMembers(which: "could give old messages to the next holder of the name")
    }

    package func refuseOlderMembers(which harm: String) async throws(Denial) {
        let older: String = await withoutAdmission().older.joined(separator: ", ")
        guard !older.isEmpty else { return }
        throw Denial(.conflict, .olderRelease, "the older release on \(older) \(harm): upgrade first")
    }
}
