import Crypto
import Foundation
import RoostCore

/// What an operator carries to a new host: the address of a member, and a secret that both sides prove.
///
/// The secret comes from the cluster key, so no node stores it.
public struct JoinToken: Sendable {
    static let idBytes = 16
    private static let secretBytes = 32
    private static let checkBytes = 4
    private static let prefix = "roost-join-"

    /// The peer port of the member that made the token, `host:port`.
    public let address: String
    let id: Data
    private let secret: [UInt8]

    init(id: Data, key: MasterKey, address: String) {
        self.id = id
        self.address = address
        secret = key.derive("roost join token 1", context: Array(id))
    }

    /// Reads a token, also one that a mail program has wrapped or quoted; `nil` if it is damaged.
    public init?(_ text: String) {
        let plain: [UInt8] = text.utf8.filter { $0 > 0x20 && $0 < 0x7F && !"\"'`<>.".utf8.contains($0) }
        guard plain.starts(with: JoinToken.prefix.utf8),
            let bytes = Base64URL.decode(plain.dropFirst(JoinToken.prefix.utf8.count))
        else { return nil }
        let body: [UInt8] = Array(bytes.dropLast(JoinToken.checkBytes))
        let end: Int = JoinToken.idBytes + JoinToken.secretBytes
        guard body.count > end, JoinToken.checked(body) == bytes else { return nil }
        id = Data(body[..<JoinToken.idBytes])
        secret = Array(body[JoinToken.idBytes..<end])
        address = String(decoding: body[end...], as: UTF8.self)
    }

    var text: String {
        let body: [UInt8] = [UInt8](id) + secret + [UInt8](address.utf8)
        return JoinToken.prefix + Base64URL.encode(JoinToken.checked(body))
    }

    /// Whether a cluster with these keys made the token.
    public func isFrom(_ keyring: Keyring) -> Bool {
        keyring.keys.contains { JoinToken(id: id, key: $0, address: address).secret == secret }
    }

    func key(for purpose: String) -> SymmetricKey {
        SymmetricKey(data: RoostCore.HKDF.derive(from: secret, salt: [], info: Array(purpose.utf8), count: 32))
    }

    private static func checked(_ body: [UInt8]) -> [UInt8] {
        body + Array(RoostCore.SHA256.hash(body).prefix(checkBytes))
    }
}
