import Foundation
import RoostEncryption

/// An answer about keys. For the own chain, it proves that the nodes have accepted the entries. They take those back
/// without the password if a restore loses them.
struct ProvenKeys: Decodable {
    private enum Field: CodingKey {
        case proofs
    }

    private static let name: String = "entryProofs"

    let keys: KeysAnswer
    private let proofs: [String: String]

    init(from decoder: any Decoder) throws {
        keys = try KeysAnswer(from: decoder)
        let fields: KeyedDecodingContainer<Field> = try decoder.container(keyedBy: Field.self)
        proofs = try fields.decodeIfPresent([String: String].self, forKey: .proofs) ?? [:]
    }

    var hasProofs: Bool { !proofs.isEmpty }

    /// Call it before the entries are stored.
    func keep(in history: History) throws {
        try history.setValue(try Self.kept(in: history).merging(proofs) { $1 }, named: Self.name)
    }

    /// A proof is found by the verb and the device of its entry.
    static func proofs(of entries: [[UInt8]], in history: History) throws -> [String] {
        let all: [String: String] = try kept(in: history)
        return entries.compactMap { all[Data($0.dropFirst(32).prefix(9)).base64EncodedString()] }
    }

    private static func kept(in history: History) throws -> [String: String] {
        try history.value([String: String].self, named: name) ?? [:]
    }
}
