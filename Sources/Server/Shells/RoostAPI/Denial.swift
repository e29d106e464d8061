import RoostCore
import RoostTransport

/// Why a request of a client or an operator fails: a code for programs and a sentence for people. The rules throw it
/// without knowing HTTP. `Response.init(_:)` gives it a status, headers and JSON.
public struct Denial: Error, Equatable {
    /// What stands in the way.
    package enum Kind: Equatable, Sendable {
        // The request or its sender.
        case invalid, tooLarge, damaged, unproven, forbidden, missing, conflict, tooMany
        // The cluster.
        case unavailable, noSpace, broken
        // The form of the request.
        case wrongHost, wrongType, wrongVersion
        case wrongMethod(allowed: String)
        case wrongOffset(expected: Int)
        case beyondEnd(length: Int)
    }

    package let kind: Kind
    package let codeName: String
    /// What happened, and what to do.
    package let text: String
    /// Whether the code is one of the admin API, which clients must not get.
    package let isForOperators: Bool
    /// After how many seconds the same request may succeed.
    private(set) var retryS: UInt64?
    /// The devices of which a login can replace one.
    var devices: [Account.Device]?
    /// Those of them that the chain lists.
    var linked: [DeviceID]?
    /// What a linked device signs to get a new token.
    var challenge: [UInt8]?

    package init(_ kind: Kind, _ code: ErrorAnswer.Code, _ text: String, retryS: UInt64? = nil) {
        (self.kind, codeName, self.text, isForOperators) = (kind, code.rawValue, text, false)
        self.retryS = retryS
    }

    /// With a code of the admin API. It is a text, because another region may send one of a later release.
    package init(_ kind: Kind, _ adminCode: String, _ text: String) {
        (self.kind, codeName, self.text, isForOperators) = (kind, adminCode, text, true)
    }

    /// The code for a client.
    var code: ErrorAnswer.Code { ErrorAnswer.Code(rawValue: codeName) ?? .internalError }

    /// The entry for an answer that lists several outcomes.
    package var fault: ErrorAnswer.Fault { ErrorAnswer(code, text).error }

    package var isTemporary: Bool { kind == .unavailable }

    /// Whether the request was refused. Otherwise the cluster has failed, and may have made the change all the same.
    var isDueToRequest: Bool { ![.unavailable, .noSpace, .broken].contains(kind) }
}
