/// The keys of a key file. A node encrypts with the first one and accepts all, so keys can be replaced while it runs.
///
/// The file has one key on each line, as 64 hexadecimal digits. `#` begins a comment.
public struct Keyring: Equatable, Sendable {
    /// Why keys are refused. No case contains a part of a key.
    public enum Fault: Error, Equatable, Sendable, CustomStringConvertible {
        /// There is no key.
        case empty
        /// This line, counted from 1, is not a key.
        case malformed(line: Int)
        /// Two keys have the same id.
        case duplicate(MasterKey.ID)
        /// There are more than ``Keyring/countMax`` keys.
        case tooMany

        /// The error for the operator.
        public var description: String {
            switch self {
            case .empty: "it contains no key: create a file with roost key new"
            case .malformed(let line): "line \(line) is not a key of 64 hexadecimal digits: copy the file again"
            case .duplicate(let id): "it contains key \(id) twice: delete one of the lines"
            case .tooMany: "a file holds at most \(Keyring.countMax) keys: remove an old one with roost key remove"
            }
        }
    }

    /// The previous key, the current one and the next one.
    public static let countMax = 3

    /// All keys, the active one first.
    public let keys: [MasterKey]

    /// The key that encrypts.
    public var active: MasterKey { keys[0] }

    /// Creates a keyring with one key.
    public init(_ key: MasterKey) {
        keys = [key]
    }

    /// Creates a keyring whose first key is the active one.
    public init(_ keys: [MasterKey]) throws(Fault) {
        guard !keys.isEmpty else { throw .empty }
        guard keys.count <= Keyring.countMax else { throw .tooMany }
        for key in keys where keys.count(where: { $0.id == key.id }) > 1 { throw .duplicate(key.id) }
        self.keys = keys
    }

    /// Parses the contents of a key file.
    public init(decoding bytes: [UInt8]) throws(Fault) {
        var keys: [MasterKey] = []
        for (index, line) in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
            let digits = line.prefix { $0 != UInt8(ascii: "#") }.filter { !" \t\r".utf8.contains($0) }
            if digits.isEmpty { continue }
            guard let key = MasterKey(digits: digits) else { throw .malformed(line: index + 1) }
            keys.append(key)
        }
        try self.init(keys)
    }

    /// The contents of a key file, which are secret.
    public func encode() -> [UInt8] {
        Array(keys.map { "\($0.digits)  # \($0.id)\n" }.joined().utf8)
    }

    /// The key with this id; `nil` if there is none.
    public subscript(id: MasterKey.ID) -> MasterKey? {
        keys.first { $0.id == id }
    }
}
