import Foundation
import NIOHTTP1

/// The limits of the nodes for files.
public struct FileLimits: Equatable, Sendable {
    /// The longest file, in encrypted bytes.
    public let fileBytesMax: Int
    /// The encrypted bytes that an account can upload in 24 hours.
    public let bytesPerDayMax: Int
    /// How many days a file is kept at most.
    public let daysMax: Int

    /// Creates limits.
    public init(fileBytesMax: Int, bytesPerDayMax: Int, daysMax: Int) {
        self.fileBytesMax = fileBytesMax
        self.bytesPerDayMax = bytesPerDayMax
        self.daysMax = daysMax
    }
}

extension FileLimits: Decodable {
    private enum Field: String, CodingKey {
        case fileBytesMax, bytesPerDayMax, daysMax
    }

    /// Decodes the answer of `GET /v1/media`. Numbers of 64 bits are strings there.
    public init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        func number(_ field: Field) throws -> Int {
            guard let number = Int(try fields.decode(String.self, forKey: field)), number >= 0 else {
                throw DecodingError.dataCorruptedError(forKey: field, in: fields, debugDescription: "not a length")
            }
            return number
        }
        self.init(
            fileBytesMax: try number(.fileBytesMax), bytesPerDayMax: try number(.bytesPerDayMax),
            daysMax: try fields.decode(Int.self, forKey: .daysMax))
    }
}

extension FileTransfers {
    /// Asks the nodes for their limits, one after the other.
    public func limits() async throws(TransferFailure) -> FileLimits {
        let path = "/v1/media"
        let answer = try await firstAnswer(.GET, path)
        guard answer.isSuccess else { throw TransferAnswer(answer, of: path).failure }
        do {
            return try JSONDecoder().decode(FileLimits.self, from: Data(answer.body))
        } catch {
            throw .interrupted(.malformedAnswer(url: path, reason: "the limits for files are missing"))
        }
    }
}
