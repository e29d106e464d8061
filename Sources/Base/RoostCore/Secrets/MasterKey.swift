/// An operator's secret of 32 bytes. It encrypts nothing itself: each purpose derives a key from it.
///
/// Descriptions and mirrors show only the id, so the secret cannot reach a log.
public struct MasterKey: Equatable, Sendable, CustomStringConvertible, CustomReflectable {
    /// The public name of a key, derived from it.
    public struct ID: Hashable, Comparable, Sendable, CustomStringConvertible {
        /// Never 0, which formats use for "no key".
        public let rawValue: UInt32

        /// Wraps a stored number; `nil` for 0.
        public init?(rawValue: UInt32) {
            guard rawValue != 0 else { return nil }
            self.rawValue = rawValue
        }

        fileprivate init(of secret: [UInt8]) {
            let bytes = HKDF.derive(from: secret, salt: [], info: Array("roost key id 1".utf8), count: 4)
            rawValue = max(1, bytes.reduce(0) { $0 << 8 | UInt32($1) })
        }

        /// Eight hexadecimal digits.
        public var description: String { String(hexadecimal(UInt64(rawValue)).suffix(8)) }

        /// Sorts by number.
        public static func < (left: ID, right: ID) -> Bool { left.rawValue < right.rawValue }
    }

    private static let secretBytes = 32

    /// The key's public name.
    public let id: ID
    private let secret: [UInt8]

    private init(secret: [UInt8]) {
        self.secret = secret
        id = ID(of: secret)
    }

    /// Creates a key. Outside of tests, the generator must be the system's.
    public static func random(using generator: inout some RandomNumberGenerator) -> MasterKey {
        MasterKey(secret: (0..<secretBytes).map { _ in generator.next() })
    }

    /// Parses 64 hexadecimal digits; `nil` for anything else.
    init?(digits text: some Collection<UInt8>) {
        let digits = text.compactMap(hexadecimalValue)
        guard digits.count == text.count, digits.count == 2 * MasterKey.secretBytes else { return nil }
        self.init(secret: (0..<MasterKey.secretBytes).map { digits[2 * $0] << 4 | digits[2 * $0 + 1] })
    }

    /// The secret as 64 hexadecimal digits.
    var digits: String { hexadecimal(secret) }

    /// Derives a key of 32 bytes with HKDF-SHA-256. `purpose` and `context` together are its info.
    public func derive(_ purpose: String, context: [UInt8] = [], salt: [UInt8] = []) -> [UInt8] {
        HKDF.derive(from: secret, salt: salt, info: Array(purpose.utf8) + context, count: AESGCM.keyBytes)
    }

    /// The id.
    public var description: String { id.description }

    /// A mirror without the secret.
    public var customMirror: Mirror { Mirror(self, children: ["id": id]) }
}
