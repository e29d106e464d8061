import RoostCore

/// Reads names, numbers and addresses as people type or paste them.
///
/// The browser has the same rules in `Sources/Web/typing`. Both are tested against `Tests/Vectors/typed.json`.
public enum Typed {
    /// The ways to name a person.
    public enum Kind: String, Sendable {
        /// A user name.
        case name
        /// An e-mail address.
        case email
        /// A telephone number.
        case mobile
    }

    /// A longer text is no name, number or address.
    private static let bytesMax = 1024

    /// What a text is meant to be, valid or not. A user name that looks like a number needs its `@`.
    public static func kind(of text: String) -> Kind {
        let bytes: [UInt8] = plain(text)
        if bytes.dropFirst().contains(UInt8(ascii: "@")) { return .email }
        let number: ArraySlice<UInt8> = dialled(bytes).trimmingPrefix("+".utf8)
        let isNumber: Bool = number.count >= 6 && number.allSatisfy("0123456789".utf8.contains)
        return isNumber || bytes.contains(UInt8(ascii: "+")) ? .mobile : .name
    }

    /// A user name, in any case and with or without `@`.
    public static func name(_ text: String) -> UserName? {
        UserName(string(plain(text).trimmingPrefix("@".utf8)))
    }

    /// The user name, or else the text as it is, so that a later check can quote it.
    @Sendable public static func nameOrText(_ text: String) -> String {
        name(text)?.text ?? text
    }

    /// The names between spaces, commas or semicolons, each once. A word that is no name stays as it is.
    public static func names(_ text: String) -> [String] {
        var seen: Set<[UInt8]> = []
        return text.unicodeScalars.split { $0.properties.isWhitespace || ",;،؛、，；".unicodeScalars.contains($0) }
            .filter { !$0.allSatisfy(\.properties.isDefaultIgnorableCodePoint) }
            .map { nameOrText(String($0)) }.filter { seen.insert(Array($0.utf8)).inserted }
    }

    /// An e-mail address, also as `mailto:ada@example.org` or `Ada <ada@example.org>`.
    public static func email(_ text: String) -> Handle? {
        var bytes: ArraySlice<UInt8> = plain(text)[...]
        if bytes.last == UInt8(ascii: ">"), let start = bytes.firstIndex(of: UInt8(ascii: "<")) {
            bytes = bytes[start...].dropFirst().dropLast()
        }
        return Handle(email: string(bytes.trimmingPrefix("mailto:".utf8)))
    }

    /// A telephone number that begins with `+` or `00` and its country. The country is never guessed.
    public static func mobile(_ text: String) -> Handle? {
        Handle(mobile: string(dialled(plain(text))))
    }

    private static func dialled(_ plain: [UInt8]) -> [UInt8] {
        let compact: [UInt8] = plain.trimmingPrefix("tel:".utf8).filter { $0 != UInt8(ascii: " ") }
        let number: [UInt8] = compact.replacing("(0)".utf8, with: [UInt8]()).filter { !"-./()".utf8.contains($0) }
        return number.starts(with: "00".utf8) ? [UInt8(ascii: "+")] + number.dropFirst(2) : number
    }

    /// ASCII in lower case, without invisible characters and outer spaces.
    private static func plain(_ text: String) -> [UInt8] {
        guard text.utf8.count <= bytesMax else { return [] }
        let capitals: ClosedRange<UInt8> = UInt8(ascii: "A")...UInt8(ascii: "Z")
        var bytes: ArraySlice<UInt8> = text.unicodeScalars.compactMap(ascii).drop { $0 == UInt8(ascii: " ") }
        while bytes.last == UInt8(ascii: " ") { bytes.removeLast() }
        return bytes.map { capitals.contains($0) ? $0 | 0x20 : $0 }
    }

    /// `nil` for an invisible character. Letters that only look like ASCII give 0, which no rule accepts.
    private static func ascii(_ scalar: Unicode.Scalar) -> UInt8? {
        let properties: Unicode.Scalar.Properties = scalar.properties
        if properties.isDefaultIgnorableCodePoint { return nil }
        if properties.isWhitespace { return UInt8(ascii: " ") }
        switch scalar.value {
        case 0..<0x80: return UInt8(scalar.value)
        // The wide forms of East Asian keyboards.
        case 0xFF01...0xFF5E: return UInt8(scalar.value - 0xFEE0)
        case 0x2010...0x2015, 0x2212: return UInt8(ascii: "-")
        // The capital of i on a Turkish keyboard.
        case 0x130: return UInt8(ascii: "i")
        default:
            guard properties.generalCategory == .decimalNumber, let digit = properties.numericValue else { return 0 }
            return UInt8(ascii: "0") + UInt8(digit)
        }
    }

    private static func string(_ bytes: some Collection<UInt8>) -> String {
        String(decoding: bytes, as: UTF8.self)
    }
}
