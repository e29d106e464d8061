import Foundation
import Hummingbird

/// Decodes JSON request bodies, or explains what is wrong with them.
public enum RequestBody {
    private struct Confirmation: Decodable {
        var password: String?
    }

    /// `empty` stands for a request without a body, where that is allowed.
    public static func decode<Value: Decodable>(
        _ type: Value.Type, _ request: Request, _ context: ResourceContext, empty: Value? = nil
    ) async throws -> Value {
        let body = try await request.body.collect(upTo: context.maxUploadSize)
        if let empty, body.readableBytes == 0 { return empty }
        guard hasPlainNames(body.readableBytesView) else {
            throw Denial.badRequest("field names must be plain ASCII")
        }
        do {
            return try JSONDecoder().decode(type, from: Data(body.readableBytesView))
        } catch let error as DecodingError {
            throw Denial.badRequest(JSONMistake.text(of: error))
        }
    }

    /// The password in a body that has nothing else, and may be missing.
    static func password(_ request: Request, _ context: ResourceContext) async throws -> String? {
        try await decode(Confirmation.self, request, context, empty: Confirmation()).password
    }

    /// Whether all field names are ASCII without escapes.
    ///
    /// The decoder puts the names into a dictionary. Hashing a `String` takes quadratic time for a long run of
    /// combining marks. Every JSON text in UTF-16 or UTF-32, which the decoder accepts as well, contains a zero byte
    /// and is refused.
    static func hasPlainNames(_ json: some Sequence<UInt8>) -> Bool {
        var isInString = false
        var isEscaped = false
        /// Whether the last string is plain. Outside of a string, a colon follows a name.
        var isPlain = true
        for byte in json {
            switch byte {
            case 0: return false
            case _ where isEscaped: isEscaped = false
            case UInt8(ascii: "\\") where isInString: (isEscaped, isPlain) = (true, false)
            case UInt8(ascii: "\""):
                if !isInString { isPlain = true }
                isInString.toggle()
            case 0x80... where isInString: isPlain = false
            case UInt8(ascii: ":") where !isInString && !isPlain: return false
            default: break
            }
        }
        return true
    }
}
