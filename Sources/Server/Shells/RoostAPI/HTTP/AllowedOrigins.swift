/// The origins whose web pages may use the resources of a node.
///
/// This keeps no client out: requests carry a token that a browser does not add by itself. It only tells browsers which
/// pages may read the responses.
public struct AllowedOrigins: Equatable, Sendable {
    private let origins: [String]

    /// Allows these origins, such as `https://chat.example`, or every page with `*`. The default allows none.
    public init(_ origins: [String] = []) {
        self.origins = origins
    }

    /// Whether a page of this origin may read the responses.
    func allows(_ origin: String) -> Bool {
        origins.contains { $0 == "*" || $0.utf8.elementsEqual(origin.utf8) }
    }
}
