import RoostACME
import RoostCore

/// The cluster records that belong to the hosts and their cluster key. A restore leaves them as they are: the new key
/// would not open a former certificate, and a used join token must not return.
public enum HostRecords {
    private static let suffixes: [String] = [
        CertificateRecord.kind, ChallengeAnswers.kind, JoinTickets.kind, FilledMark.kind,
    ].map { "/\($0)" }

    /// Whether a register holds such a record.
    public static func contains(_ register: Address) -> Bool {
        let text: String = register.text
        return suffixes.contains { text.hasSuffix($0) }
    }
}
