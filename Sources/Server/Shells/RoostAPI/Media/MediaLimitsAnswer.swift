import Hummingbird
import RoostMedia

/// The limits for files. Clients read them before they upload.
struct MediaLimitsAnswer: ResponseEncodable {
    /// The longest file, decimal.
    let fileBytesMax: String
    /// The bytes that the account can upload in 24 hours, decimal.
    let bytesPerDayMax: String
    /// The unfinished uploads that the account can have at once.
    let uploadsMax: Int
    /// How many days a file is kept at most.
    let daysMax: Int

    init(_ limits: MediaLimits) {
        fileBytesMax = String(limits.fileBytes)
        bytesPerDayMax = String(limits.bytesPerDay)
        uploadsMax = limits.uploads
        daysMax = limits.days
    }
}
