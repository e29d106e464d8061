import HTTPTypes
import Hummingbird
import RoostTransport

extension Response {
    /// The only place where a denial becomes HTTP.
    package init(_ denial: Denial) {
        if denial.isForOperators {
            self = .json(["error": ["code": denial.codeName, "text": denial.text]])
            status = denial.status
        } else {
            let devices: [DeviceAnswer]? = denial.devices?.map { DeviceAnswer($0) }
            let linked: [String]? = denial.linked?.map { String($0) }
            let answer = ErrorAnswer(
                denial.code, denial.text, devices: devices, linked: linked, challenge: denial.challenge)
            self = Response(status: denial.status, headers: denial.fields, body: .init(byteBuffer: answer.json()))
        }
    }
}

extension Denial {
    fileprivate var status: HTTPResponse.Status {
        switch kind {
        case .invalid: .badRequest
        case .tooLarge: .contentTooLarge
        case .damaged: .unprocessableContent
        case .unproven: .unauthorized
        case .forbidden: .forbidden
        case .missing: .notFound
        case .conflict, .wrongOffset: .conflict
        case .tooMany: .tooManyRequests
        case .unavailable: .serviceUnavailable
        case .noSpace: .init(code: 507, reasonPhrase: "Insufficient Storage")
        case .broken: .internalServerError
        case .wrongHost: .misdirectedRequest
        case .wrongType: .unsupportedMediaType
        case .wrongVersion: .preconditionFailed
        case .wrongMethod: .methodNotAllowed
        case .beyondEnd: .rangeNotSatisfiable
        }
    }

    fileprivate var fields: HTTPFields {
        var fields = HTTPFields()
        switch kind {
        case .unproven where code == .unauthenticated: fields[.wwwAuthenticate] = "Bearer"
        case .wrongVersion: fields[.tusVersion] = Tus.version
        case .wrongMethod(let allowed): fields[.allow] = allowed
        case .wrongOffset(let expected): fields[.uploadOffset] = String(expected)
        case .beyondEnd(let length): fields[.contentRange] = "bytes */\(length)"
        default: break
        }
        fields[.retryAfter] = retryS.map { String($0) }
        fields[.contentType] = ErrorAnswer.contentType
        return fields
    }
}
