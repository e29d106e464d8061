import Foundation
import RoostCore
import RoostTransport
import RoostTyping

/// The secret of a link: 128 random bits as hexadecimal digits. The cluster stores only its hash.
package struct LinkSecret: Sendable {
    private static let digitCount = 32
    private static let linkBytesMax = 1024

    let text: String

    init(random: any PasswordService) {
        text = hexadecimal(random.randomNumber()) + hexadecimal(random.randomNumber())
    }

    init?(_ digits: some Collection<UInt8>) {
        guard digits.count == LinkSecret.digitCount, digits.allSatisfy({ hexadecimalValue(of: $0) != nil }) else {
            return nil
        }
        text = String(decoding: digits, as: UTF8.self)
    }

    var hash: Data { Data(SHA256.hash(Array(text.utf8))) }

    /// Names the link in lists, and does not reveal the secret.
    var id: String { hexadecimal(hash.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }) }

    /// The code in what a person has pasted: perhaps the whole link, in capitals, wrapped, or with a full stop.
    static func code(in pasted: String) -> [UInt8] {
        guard pasted.utf8.count <= linkBytesMax else { return [] }
        let tail = Array(Typed.linkOrText(pasted).utf8).split(separator: UInt8(ascii: "=")).last ?? []
        let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
        var code: [UInt8] = tail.filter { $0 > 0x20 && $0 < 0x80 && !"<>()\"',".utf8.contains($0) }
        while code.last == UInt8(ascii: ".") { code.removeLast() }
        return code.map { capitals.contains($0) ? $0 | 0x20 : $0 }
    }

    /// When a new link expires, in milliseconds since 1970.
    package static func end(after seconds: Int?, daysDefault: Int, daysMax: Int) throws(Denial) -> UInt64 {
        let seconds: Int = seconds ?? daysDefault * 86_400
        guard (1...daysMax * 86_400).contains(seconds) else {
            throw .badRequest("this link can last from 1 second to \(daysMax) days")
        }
        return (WallClock.now + .seconds(UInt64(seconds))).milliseconds
    }
}
