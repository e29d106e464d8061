import Foundation

/// Says why a request's JSON could not be decoded. It names the field, but repeats no value.
package enum JSONMistake {
    package static func text(of error: DecodingError) -> String {
        switch error {
        case .keyNotFound(let key, let context):
            return "\(place(context.codingPath + [key])) is missing"
        case .typeMismatch(let type, let context) where !context.codingPath.isEmpty:
            return "\(place(context.codingPath)) has the wrong type: it must be \(name(of: type))"
        case .valueNotFound(_, let context) where !context.codingPath.isEmpty:
            return "\(place(context.codingPath)) has the wrong type: it must not be null"
        case .dataCorrupted(let context) where !context.codingPath.isEmpty:
            let isBase64: Bool = context.debugDescription.contains("Base64")
            return "\(place(context.codingPath)) \(isBase64 ? "must be base64" : "has a value that is not allowed")"
        case .dataCorrupted:
            // The decoder gives no place for a number that does not fit.
            return "the body must be a JSON object, and its numbers must be whole and within their range"
        default:
            return "the body must be a JSON object"
        }
    }

    /// Like `users[0].name`.
    private static func place(_ path: [any CodingKey]) -> String {
        path.reduce("") { (text: String, key: any CodingKey) -> String in
            if let index: Int = key.intValue { return "\(text)[\(index)]" }
            return text.isEmpty ? key.stringValue : "\(text).\(key.stringValue)"
        }
    }

    private static func name(of type: Any.Type) -> String {
        if type is String.Type { return "a string" }
        if type is Bool.Type { return "true or false" }
        if type is any BinaryInteger.Type { return "a whole number" }
        if type is Double.Type { return "a number" }
        return "\(type)".starts(with: "Array") ? "an array" : "an object"
    }
}
