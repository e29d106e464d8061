/// The origins whose web pages may use the resources of a node (CORS, in the Fetch standard).
///
/// This keeps no client out: requests carry a token that a browser does not add by itself. It only tells browsers which
/// pages may read the responses.
public struct AllowedOrigins: Equatable, Sendable {
    private static let responseHeaders: String =
        "Retry-After, Location, Content-Range, ETag, Tus-Resumable, Upload-Expires, Upload-Length, Upload-Offset"
        + ", Upload-Metadata, Roost-Password-Mark"

    private let origins: [String]

    /// Allows these origins, such as `https://chat.example`, or every page with `*`. The default allows none.
    public init(_ origins: [String] = []) {
        self.origins = origins
    }

    /// Whether a page of this origin may read the responses.
    package func allows(_ origin: String?) -> Bool {
        guard let origin else { return false }
        return origins.contains { $0 == "*" || $0.utf8.elementsEqual(origin.utf8) }
    }

    /// What to add to a response. Each has `Vary`, or a cache would give one without the permission to a page.
    package func headers(for origin: String?) -> [(String, String)] {
        guard !origins.isEmpty else { return [] }
        guard let origin, allows(origin) else { return [("Vary", "Origin")] }
        return [
            ("Vary", "Origin"), ("Access-Control-Allow-Origin", origin),
            ("Access-Control-Expose-Headers", AllowedOrigins.responseHeaders),
        ]
    }
}
