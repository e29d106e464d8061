import RoostCore

/// A value that is saved in a record, in the format of ``ByteWriter``.
protocol StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError)
    func write(to writer: inout ByteWriter)
}

extension ByteWriter {
    mutating func write(_ value: some StoredValue) {
        value.write(to: &self)
    }

    mutating func writeList(_ values: some Collection<some StoredValue>) {
        writeCount(values.count)
        for value in values { value.write(to: &self) }
    }

    mutating func writeOptional(_ value: (some StoredValue)?) {
        write(value != nil)
        value?.write(to: &self)
    }
}

extension ByteReader {
    /// Far above the length of any list that is saved.
    private static let countMax = 1 << 20

    mutating func read<Value: StoredValue>(_: Value.Type = Value.self) throws(ByteReaderError) -> Value {
        try Value(from: &self)
    }

    mutating func readList<Value: StoredValue>(of _: Value.Type = Value.self) throws(ByteReaderError) -> [Value] {
        var values: [Value] = []
        for _ in 0..<(try readCount(limit: ByteReader.countMax)) { values.append(try Value(from: &self)) }
        return values
    }

    mutating func readOptional<Value: StoredValue>(_: Value.Type = Value.self) throws(ByteReaderError) -> Value? {
        try readBool() ? try Value(from: &self) : nil
    }

    /// Turns a missing value into an error.
    static func require<Value>(_ value: Value?, _ field: String) throws(ByteReaderError) -> Value {
        guard let value else { throw .invalidValue(field: field) }
        return value
    }
}

extension [UInt8]: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self = try reader.readBytes(limit: 1 << 20)
    }

    func write(to writer: inout ByteWriter) {
        writer.writeBytes(self)
    }
}

extension SecretBytes: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(try reader.read([UInt8].self))
    }

    func write(to writer: inout ByteWriter) {
        writer.writeBytes(bytes)
    }
}

extension UserName: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self = try reader.readUserName()
    }

    func write(to writer: inout ByteWriter) {
        writer.writeText(text)
    }
}

extension Address: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self = try reader.readAddress()
    }

    func write(to writer: inout ByteWriter) {
        writer.writeText(text)
    }
}
