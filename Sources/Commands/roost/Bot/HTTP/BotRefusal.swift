import HTTPTypes
import RoostClient

/// Why the gateway does not carry out a request.
struct BotRefusal: Error {
    let status: HTTPResponse.Status
    let text: String

    init(_ status: HTTPResponse.Status, _ text: String) {
        self.status = status
        self.text = text
    }

    static func bad(_ text: String) -> BotRefusal { BotRefusal(.badRequest, text) }

    init(_ error: any Error) {
        switch error {
        case let refusal as BotRefusal: self = refusal
        case let failure as RoostClient.Failure: self.init(BotRefusal.status(of: failure), failure.description)
        case is Spool.Full: self.init(.tooManyRequests, "\(error)")
        default: self.init(.serviceUnavailable, "\(error)")
        }
    }

    private static func status(of failure: RoostClient.Failure) -> HTTPResponse.Status {
        switch failure {
        case RoostClient.tooManyTransfers: .tooManyRequests
        case .transferFailed, .invalid, .unknownMessage, .notYours, .tooLate: .badRequest
        case .refused("UNKNOWN_USER", _), .refused("UNKNOWN_GROUP", _): .badRequest
        case .refused(let code, _) where code.hasPrefix("BAD_"): .badRequest
        case .outboxFull, .refused("RATE_LIMITED", _): .tooManyRequests
        case .refused("UNAVAILABLE", _), .refused("OVERLOADED", _): .serviceUnavailable
        case .refused: .forbidden
        default: .serviceUnavailable
        }
    }

    /// In the form of the Bot API, whose libraries wait for `retry_after`.
    var answer: JSONValue {
        JSONValue(fields: [
            "ok": .flag(false), "error_code": .integer(Int64(status.code)), "description": .text(text),
            "parameters": status == .tooManyRequests ? .object(["retry_after": .integer(1)]) : nil,
        ])
    }
}
