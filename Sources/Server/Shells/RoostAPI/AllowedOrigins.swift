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

    /// Whether a text is an origin in the form that browsers send, or `*`.
    public static func isOrigin(_ text: String) -> Bool {
        guard text != "*" else { return true }
        let scheme = ["https://", "http://"].first { text.hasPrefix($0) }
        guard let scheme else { return false }
        let host = text.utf8.dropFirst(scheme.utf8.count)
        return !host.isEmpty
            && host.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"): true
                case UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: ":"), UInt8(ascii: "["), UInt8(ascii: "]"): true
                default: false
                }
            }
    }

    /// Whether a page of this origin may read the responses.
    func allows(_ origin: String) -> Bool {
        origins.contains { $0 == "*" || $0.utf8.elementsEqual(origin.utf8) }
    }
}
