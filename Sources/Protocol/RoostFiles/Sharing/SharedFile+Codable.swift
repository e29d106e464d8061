// How clients store the parts of a file for themselves. Messages have another format.

extension FileID: Codable {
    /// Reads the id as text.
    public init(from decoder: any Decoder) throws {
        self = try decoder.checked { (text: String) in FileID(text) }
    }

    /// Writes the id as text.
    public func encode(to encoder: any Encoder) throws {
        try description.encode(to: encoder)
    }
}

extension FileKey: Codable {
    /// Reads the key as text.
    public init(from decoder: any Decoder) throws {
        self = try decoder.checked { FileKey(text: $0) }
    }

    /// Writes the key as text.
    public func encode(to encoder: any Encoder) throws {
        try text.encode(to: encoder)
    }
}

extension FileLayout: Codable {
    /// Reads the length of the file.
    public init(from decoder: any Decoder) throws {
        self = try decoder.checked { FileLayout(size: $0) }
    }

    /// Writes the length of the file.
    public func encode(to encoder: any Encoder) throws {
        try size.encode(to: encoder)
    }
}

extension Decoder {
    fileprivate func checked<Stored: Decodable, Value>(_ make: (Stored) -> Value?) throws -> Value {
        guard let value = make(try Stored(from: self)) else {
            throw DecodingError.dataCorrupted(.init(codingPath: codingPath, debugDescription: "invalid \(Value.self)"))
        }
        return value
    }
}
