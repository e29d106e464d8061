import HTTPTypes
import Hummingbird
import RoostCore

/// Tells an account's passwords apart, and says nothing about them: it comes from the salt alone.
struct PasswordMark {
    let text: String

    init(_ record: PasswordRecord) {
        text = Base64URL.encode(SHA256.hash(Array("Roost 1 password mark".utf8) + record.salt).prefix(12))
    }

    /// The answer to the request that has set this password. Its sender then knows the change as its own.
    func added(to response: Response = Response(status: .noContent)) -> Response {
        var marked: Response = response
        if let name = HTTPField.Name("Roost-Password-Mark") { marked.headers[name] = text }
        return marked
    }
}
