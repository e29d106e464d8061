import Foundation
import RoostCore

/// An HTTP response of an authority.
public struct ACMEAnswer: Sendable {
    /// The longest window of Let's Encrypt's limits. A wrong header must not end all renewals.
    private static let retryAfterSecondsMax = 7 * 86400

    let status: Int
    /// By names in lower case.
    let fields: [String: String]
    let body: [UInt8]

    /// Creates an answer. The names of the fields must be in lower case.
    public init(status: Int, fields: [String: String], body: [UInt8]) {
        self.status = status
        self.fields = fields
        self.body = body
    }

    /// The authority's time, in seconds since 1970.
    var date: Int? { fields["date"].flatMap(ACMEAnswer.time) }

    /// `Retry-After`, which is a number of seconds or a date (RFC 9110, section 10.2.3).
    public func retryAfterSeconds(now: Int) -> Int? {
        guard let text = fields["retry-after"] else { return nil }
        let seconds: Int? = Int(text) ?? ACMEAnswer.time(text).map { $0 - (date ?? now) }
        return seconds.map { min(max($0, 0), ACMEAnswer.retryAfterSecondsMax) }
    }

    var isSuccess: Bool { (200..<300).contains(status) }

    /// `nil` for a success, and for the error page of a proxy.
    var problem: Problem? {
        do {
            return isSuccess ? nil : try decode(Problem.self)
        } catch {
            return nil
        }
    }

    func failure(now: Int) -> ACMEFailure {
        let reason: String = problem.map { ": \($0.text)" } ?? (status < 500 ? ": check acme-directory" : "")
        return ACMEFailure(
            "the authority answers with status \(status)\(reason)", isTransient: status >= 500,
            retryAfterSeconds: retryAfterSeconds(now: now))
    }

    func decode<Value: Decodable>(_ type: Value.Type) throws(ACMEFailure) -> Value {
        do {
            return try JSONDecoder().decode(type, from: Data(body))
        } catch {
            throw ACMEFailure("the authority's answer is no ACME \("\(type)".lowercased()): check acme-directory")
        }
    }

    func field(_ name: String) throws(ACMEFailure) -> String {
        guard let value = fields[name] else { throw ACMEFailure("the authority's answer lacks the header \(name)") }
        return value
    }

    private static func time(_ text: String) -> Int? { WallTime(httpDate: text).map { Int($0.seconds) } }
}
