/// The addresses of an authority (RFC 8555, section 7.1.1).
struct Directory: Decodable {
    let newNonce: String
    let newAccount: String
    let newOrder: String
}

struct NewAccount: Encodable {
    let contact: [String]?
    let termsOfServiceAgreed = true
}

struct Identifier: Codable {
    let type: String
    let value: String
}

/// An object on which the authority works in the background (section 7.1.6).
protocol Progressing: Decodable {
    var status: String { get }
}

struct Order: Progressing {
    let status: String
    let authorizations: [String]
    let finalize: String
    let certificate: String?
    let error: Problem?
}

struct Authorization: Progressing {
    struct Challenge: Decodable {
        let type: String
        let url: String
        let status: String
        let token: String?
        let error: Problem?
    }

    let status: String
    let identifier: Identifier
    let challenges: [Challenge]?

    var httpChallenge: Challenge? { challenges?.first { $0.type == "http-01" } }
}

/// An error of the authority (section 6.7).
struct Problem: Decodable {
    struct Part: Decodable {
        let detail: String?
    }

    let type: String?
    let detail: String?
    let subproblems: [Part]?

    /// The type without its namespace.
    var name: String { String(type?.split(separator: ":").last ?? "error") }

    var text: String {
        (["\(detail ?? "no reason") (\(name))"] + (subproblems ?? []).compactMap(\.detail)).joined(separator: "; ")
    }
}
