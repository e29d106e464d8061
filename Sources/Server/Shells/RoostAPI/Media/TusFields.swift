import Foundation
import HTTPTypes
import RoostCore
import RoostFiles
import RoostTransport

extension HTTPField.Name {
    static let tusResumable = known("Tus-Resumable")
    static let tusVersion = known("Tus-Version")
    static let tusExtension = known("Tus-Extension")
    static let tusMaxSize = known("Tus-Max-Size")
    static let uploadLength = known("Upload-Length")
    static let uploadOffset = known("Upload-Offset")
    static let uploadMetadata = known("Upload-Metadata")
    static let uploadExpires = known("Upload-Expires")
    static let methodOverride = known("X-HTTP-Method-Override")
}

/// The header fields of the TUS protocol, version 1.0.0.
enum Tus {
    static let version = "1.0.0"
    static let extensions = "creation,creation-with-upload,termination,expiration"
    static let contentType = "application/offset+octet-stream"

    /// Throws unless the request speaks this version.
    static func check(_ fields: HTTPFields) throws(Denial) {
        guard fields[.tusResumable] == version else {
            throw Denial(.wrongVersion, .badUpload, "Tus-Resumable must be \(version)")
        }
    }

    /// Whether the request's body is a part of the file.
    static func hasPart(_ fields: HTTPFields) -> Bool {
        let type = fields[.contentType]?.lowercased().prefix { $0 != ";" && $0 != " " }
        return type.map { $0 == contentType } ?? false
    }

    /// A length or an offset: at most 18 digits, so that it is far below 2^63.
    static func number(_ name: HTTPField.Name, _ fields: HTTPFields) throws(Denial) -> Int {
        guard let text = fields[name], let number = ByteRange.number(text[...]) else {
            throw .badUpload("\(name) must be a whole number of at most 18 digits")
        }
        return number
    }

    /// The values of `Upload-Metadata`: names with values in base64, separated by commas.
    static func metadata(_ fields: HTTPFields) throws(Denial) -> [String: String] {
        var values: [String: String] = [:]
        for pair in (fields[.uploadMetadata] ?? "").split(separator: ",") {
            let words = pair.split(separator: " ")
            guard let name = words.first, words.count <= 2 else { throw .badUpload("Upload-Metadata is malformed") }
            guard name == "id" || name == "days" else { continue }
            guard words.count == 2, let data = Data(base64Encoded: String(words[1])), data.count <= 64,
                let text = String(validating: data, as: UTF8.self)
            else { throw .badUpload("the value of \(name) in Upload-Metadata must be base64") }
            values[String(name)] = text
        }
        return values
    }

    /// `Upload-Metadata` with the values that the nodes keep.
    static func metadata(id: FileID, lifetime: TimeSpan) -> String {
        let days = lifetime.nanoseconds / TimeSpan.days(1).nanoseconds
        return "id \(Data("\(id)".utf8).base64EncodedString()),days \(Data("\(days)".utf8).base64EncodedString())"
    }

    /// A point in time as in `Upload-Expires`, such as `Wed, 25 Jun 2014 16:00:00 GMT`.
    static func date(_ time: WallTime) -> String {
        Date(timeIntervalSince1970: TimeInterval(time.seconds)).formatted(
            .verbatim(
                """
                \(weekday: .abbreviated), \(day: .twoDigits) \(month: .abbreviated) \(year: .defaultDigits) \
                \(hour: .twoDigits(clock: .twentyFourHour, hourCycle: .zeroBased)):\(minute: .twoDigits):\
                \(second: .twoDigits) GMT
                """,
                locale: Locale(identifier: "en_US_POSIX"), timeZone: .gmt, calendar: Calendar(identifier: .gregorian)))
    }
}
