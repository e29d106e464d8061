import Foundation

/// A test vector of the file format. An independent implementation in Python calculated it.
struct FileVector: Decodable, Sendable {
    /// The length of the file, whose bytes are 0, 1 … 250, 0, 1 …
    let size: Int
    let key: String
    let storedBytes: Int
    let id: String
    /// SHA-256 of the encrypted bytes.
    let storedSha256: String

    /// The shared vectors, which are short, and one of several parts.
    static func all() throws -> [FileVector] {
        struct Vectors: Decodable {
            let files: [FileVector]
        }
        var url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<3 { url.deleteLastPathComponent() }
        let json = try Data(contentsOf: url.appending(path: "Vectors/encryption.json"))
        return try JSONDecoder().decode(Vectors.self, from: json).files + [long]
    }

    static let long = FileVector(
        size: 2_500_000, key: "cfa7bd98ed0c3ceec57358358e68d22f6592528180fd21177c20e76bcc9d1806",
        storedBytes: 2_556_528, id: "36c57e462b5de9f9a9b48d9b00a8267195f8b35ad0f15ad8d7bf07166dbe629c",
        storedSha256: "c20eafeb6204ce7412a031852d0facb0d27ef07d177d2ac5e62858bbca4cf6ce")
}
