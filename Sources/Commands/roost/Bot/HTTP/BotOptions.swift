import Foundation
import HTTPTypes

/// The options of one call, from its query and its body.
struct BotOptions: Sendable {
    private var values: [String: JSONValue] = [:]
    private var uploads: [String: FormBody.Part] = [:]

    /// Forms are slow to read, and only multipart ones have files.
    private static let plainBytesMax: Int = 1 << 20

    init(query: String, body: Data, contentType: String) throws {
        try add(FormBody.fields(of: query))
        let type: String = contentType.lowercased()
        if type.hasPrefix("multipart/form-data") {
            if !body.isEmpty { try add(FormBody.parts(of: body, contentType: contentType)) }
        } else if body.count > BotOptions.plainBytesMax {
            throw BotRefusal(.contentTooLarge, "the body has more than 1 MiB: send files as multipart/form-data")
        } else if type.hasPrefix("application/json") && !body.isEmpty || body.first == UInt8(ascii: "{") {
            guard let fields = JSONValue(parsing: body)?.fields else {
                throw BotRefusal.bad("the body must be a JSON object in UTF-8")
            }
            values.merge(fields.filter { $0.value != .null }) { $1 }
        } else {
            try add(FormBody.fields(of: BotOptions.unicode(body, "the body")))
        }
    }

    private mutating func add(_ parts: [FormBody.Part]) throws {
        for part in parts {
            if part.fileName == nil {
                values[part.name] = .text(try BotOptions.unicode(part.content, part.name))
            } else {
                uploads[part.name] = part
            }
        }
    }

    static func unicode(_ data: Data, _ name: String) throws -> String {
        guard let text = String(validating: data, as: UTF8.self) else { throw BotRefusal.bad("\(name) is not UTF-8") }
        return text
    }

    /// Refuses the options that a method does not know. An upload may have any name that `attach://` gives.
    func check(against known: [String]) throws {
        let unattached: [String] = uploads.keys.filter { !values.values.contains(.text("attach://\($0)")) }
        guard let name = (Array(values.keys) + unattached).sorted().first(where: { !known.contains($0) }) else {
            return
        }
        let list: String = known.sorted().joined(separator: ", ")
        throw BotRefusal.bad("the option \(name.prefix(100)) is not supported. This method has the options: \(list)")
    }

    func need<Value>(_ name: String, _ read: (String) throws -> Value?) throws -> Value {
        guard let value = try read(name) else { throw BotRefusal.bad("\(name) is missing") }
        return value
    }

    func text(_ name: String) throws -> String? {
        try value(name, as: "a string") { $0.text ?? $0.integer.map { "\($0)" } }
    }

    func integer(_ name: String) throws -> Int64? { try value(name, as: "a whole number") { $0.integer } }

    func flag(_ name: String) throws -> Bool {
        let words: [String: Bool] = ["true": true, "1": true, "false": false, "0": false]
        let flag: Bool? = try value(name, as: "true or false") { (value: JSONValue) -> Bool? in
            if case .flag(let flag) = value { flag } else { value.text.flatMap { words[$0.lowercased()] } }
        }
        return flag ?? false
    }

    /// A form has its lists and objects as JSON in a string.
    func list(_ name: String) throws -> [JSONValue]? { try value(name, as: "a JSON array") { $0.unwrapped?.list } }

    func object(_ name: String) throws -> JSONValue? {
        try value(name, as: "a JSON object") { $0.unwrapped?.fields.map(JSONValue.object) }
    }

    func texts(_ name: String) throws -> [String]? {
        try list(name)?.map { (item: JSONValue) -> String in
            guard let text = item.text else { throw BotRefusal.bad("\(name) must be a list of strings") }
            return text
        }
    }

    func upload(_ name: String) -> FormBody.Part? {
        guard let text = values[name]?.text, text.hasPrefix("attach://") else { return uploads[name] }
        return uploads[String(text.dropFirst("attach://".count))]
    }

    private func value<Value>(_ name: String, as kind: String, _ convert: (JSONValue) -> Value?) throws -> Value? {
        guard let value = values[name] else {
            guard uploads[name] == nil else { throw BotRefusal.bad("\(name) must be \(kind), not a file") }
            return nil
        }
        guard let converted = convert(value) else { throw BotRefusal.bad("\(name) must be \(kind)") }
        return converted
    }
}

extension JSONValue {
    fileprivate var unwrapped: JSONValue? { text.map { JSONValue(parsing: Data($0.utf8)) } ?? self }
}
