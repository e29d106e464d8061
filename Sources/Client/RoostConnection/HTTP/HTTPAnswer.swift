import Foundation
import NIOHTTP1

/// A complete answer to an HTTP request.
public struct HTTPAnswer: Equatable, Sendable {
    /// The status code.
    public let status: Int
    /// The headers.
    public let headers: HTTPHeaders
    /// The body.
    public let body: [UInt8]

    /// Creates an answer.
    public init(status: Int, headers: HTTPHeaders = [:], body: [UInt8]) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    /// Whether the status reports success.
    public var isSuccess: Bool { (200..<300).contains(status) }

    /// The error in the body, `{"error":{"code","text"}}`, or one derived from the status. If the body lists devices to
    /// choose from, the text ends with them.
    public func refusal(of url: String) -> ClientError {
        struct Refusal: Decodable {
            struct Reason: Decodable {
                let code: String
                let text: String
            }
            struct Device: Decodable {
                let device: String
                let name: String
            }
            let error: Reason
            let devices: [Device]?
        }
        do {
            let refusal = try JSONDecoder().decode(Refusal.self, from: Data(body))
            let devices = (refusal.devices ?? []).map { $0.name.isEmpty ? $0.device : "\($0.device) (\($0.name))" }
            let list = devices.isEmpty ? "" : ": \(devices.joined(separator: ", "))"
            return .refused(
                url: url, status: status, code: refusal.error.code, text: refusal.error.text + list)
        } catch {
            let text = body.isEmpty ? "no reason given" : String(decoding: body.prefix(200), as: UTF8.self)
            return .refused(url: url, status: status, code: "HTTP_\(status)", text: text)
        }
    }
}
