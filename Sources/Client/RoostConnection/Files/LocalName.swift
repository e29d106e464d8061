import RoostCore

/// Turns the name that a sender gave a file into one that is safe to create in a folder.
///
/// A sender may choose `../../.bashrc`, a name that hides its true ending by reversed text, or one that a command takes
/// for an option.
public struct LocalName: Equatable, Sendable, CustomStringConvertible {
    private let stem: String
    /// The ending with its dot; empty for none.
    private let ending: String

    /// The maximum length in bytes. It leaves room for a number below the 255 bytes of common file systems.
    public static let bytesMax = 200
    /// A longer ending counts as part of the name.
    private static let endingBytesMax = 20

    /// Cleans a name. Every name has a result.
    ///
    /// It works on scalars: a mark behind a slash would hide the slash inside a `Character`.
    public init(_ given: String) {
        let parts: [ArraySlice<Unicode.Scalar>] = Array(given.unicodeScalars).split { $0 == "/" || $0 == "\\" }
        let safe: [Unicode.Scalar] = (parts.last ?? []).map { ShownText.allows($0) ? $0 : "_" }
        let shown: ArraySlice<Unicode.Scalar> = safe.drop { $0 == "." || $0 == "-" || $0 == " " }
        let dot = shown.lastIndex(of: ".") ?? shown.endIndex
        let endingBytes = LocalName.bytes(of: shown[dot...])
        let hasEnding = endingBytes > 1 && endingBytes <= LocalName.endingBytesMax
        let end = hasEnding ? dot : shown.endIndex
        ending = LocalName.text(shown[end...])
        var room = LocalName.bytesMax - ending.utf8.count
        let stem = shown[..<end].prefix { scalar in
            room -= UTF8.width(scalar)
            return room >= 0
        }
        self.stem = stem.isEmpty ? "file" : LocalName.text(stem)
    }

    /// The name.
    public var description: String { stem + ending }

    /// The name to try when earlier ones are taken: `photo.jpg`, `photo (2).jpg`, `photo (3).jpg` …
    public func numbered(_ number: Int) -> String {
        number < 2 ? description : "\(stem) (\(number))\(ending)"
    }

    private static func bytes(of scalars: ArraySlice<Unicode.Scalar>) -> Int {
        scalars.reduce(0) { $0 + UTF8.width($1) }
    }

    private static func text(_ scalars: ArraySlice<Unicode.Scalar>) -> String {
        String(String.UnicodeScalarView(scalars))
    }
}
