import Foundation
import RoostCore

/// Reads the text and the paths of `roost send` as they were given. Swift replaces bytes that are not UTF-8, and the
/// parser finds `-h` in any argument that begins with a dash.
enum SendInput {
    private static let flags: Set<String> = [
        "--register", "--strip-metadata", "--keep-metadata", "--group", "--print-id",
    ]
    /// The parser answers these by itself, with exit code 0.
    private static let questions = ["-h", "--help", "--version", "--experimental-dump-help", "--generate-completion"]

    private static var rawArguments: [[UInt8]] {
        (1..<Int(CommandLine.argc)).compactMap { CommandLine.unsafeArgv[$0] }.map {
            Array(UnsafeRawBufferPointer(start: $0, count: strlen($0)))
        }
    }

    /// The complaint about an argument that is no option and may be meant as the text; `nil` if there is none.
    static func complaint(about arguments: [String]) -> String? {
        guard arguments.first == "send" else { return nil }
        var (hasRecipient, isValue) = (false, false)
        for argument in arguments.dropFirst().prefix(while: { $0 != "--" }) {
            let dashes = argument.utf8.prefix { $0 == UInt8(ascii: "-") }.count
            let isQuestion = questions.contains { argument.hasPrefix($0) }
            let isProse = dashes > 2 || dashes == 2 && argument.prefix(while: { $0 != "=" }).contains(" ")
            let isShort = dashes == 1 && !["-", "-h", "-help"].contains(argument)
            if isShort || isProse || isQuestion && hasRecipient {
                return "nothing was sent. Write -- before a text that may begin with a dash: "
                    + "roost send NAME -- \"$text\". For help: roost send --help"
            }
            if dashes == 0, !isValue { hasRecipient = true }
            isValue = dashes == 2 && !argument.contains("=") && !flags.contains(argument)
        }
        return nil
    }

    /// For each `--file`, the path to open, and the path to show. A name that is not UTF-8 is shown as Latin-1.
    static func paths(_ parsed: [String]) -> [(bytes: [UInt8], shown: String)] {
        let option = Array("--file=".utf8)
        let arguments = Array(rawArguments.prefix { $0 != Array("--".utf8) })
        let raw: [[UInt8]] = zip([[]] + arguments, arguments).compactMap { (before: [UInt8], argument: [UInt8]) in
            if before.elementsEqual(option.dropLast()) { return argument }
            return argument.starts(with: option) ? Array(argument.dropFirst(option.count)) : nil
        }
        return parsed.enumerated().map { index, path in
            guard raw.count == parsed.count, String(validating: raw[index], as: UTF8.self) == nil else {
                let full = URL(userPath: path).path
                return (Array(full.utf8), full)
            }
            let latin = String(String.UnicodeScalarView(raw[index].map { Unicode.Scalar($0) }))
            return (raw[index], URL(userPath: latin).path)
        }
    }

    static func text(ofArgument parsed: String) throws -> String {
        guard let raw = rawArguments.last(where: { String(decoding: $0, as: UTF8.self) == parsed }) else {
            return parsed
        }
        guard let text = String(validating: raw, as: UTF8.self) else { throw notUnicode }
        return text
    }

    /// Standard input, without a byte order mark and the last line breaks. Windows writes UTF-16 with such a mark.
    static func standardInput() throws -> String {
        let limit = 2 * Limits.bodyBytesMax
        var bytes: [UInt8] = []
        while bytes.count <= limit, let part = try FileHandle.standardInput.read(upToCount: limit + 1), !part.isEmpty {
            bytes += part
        }
        guard bytes.count <= limit else {
            throw ChatFailure("the input is too long for a message: send it with --file")
        }
        let decoded: String?
        if bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]), bytes.count % 2 == 0 {
            let high = bytes[0] == 0xFE ? 0 : 1
            let units: [UInt16] = stride(from: 2, to: bytes.count, by: 2).map { (index: Int) -> UInt16 in
                UInt16(bytes[index + high]) << 8 | UInt16(bytes[index + 1 - high])
            }
            // The mark of UTF-32 begins in the same way.
            decoded = units.first == 0 ? nil : String(validating: units, as: UTF16.self)
        } else {
            decoded = String(
                validating: bytes.dropFirst(bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0), as: UTF8.self)
        }
        guard var text = decoded else { throw notUnicode }
        while text.last?.isNewline == true { text.removeLast() }
        return text
    }

    private static let notUnicode = ChatFailure(
        "the text is not UTF-8: nothing was sent. Convert it, as with iconv -f latin1 -t utf-8, or send it with --file")
}
