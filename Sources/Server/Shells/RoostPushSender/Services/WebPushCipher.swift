import Crypto
import Foundation
import RoostCore

/// The encryption of Web Push: RFC 8291, with one record of `aes128gcm`.
public struct WebPushCipher: Sendable {
    private let receiver: P256.KeyAgreement.PublicKey
    private let secret: [UInt8]

    /// Takes the keys of a subscription; `nil` if the public key is not on the curve.
    public init?(publicKey: [UInt8], secret: [UInt8]) {
        do {
            receiver = try P256.KeyAgreement.PublicKey(x963Representation: publicKey)
        } catch {
            return nil
        }
        self.secret = secret
    }

    /// Returns the body of a push. Only tests choose the key and the salt: both must be new for each push.
    public func seal(
        _ content: [UInt8], key: P256.KeyAgreement.PrivateKey = .init(),
        salt: [UInt8] = (0..<16).map { _ in .random(in: 0...255) }
    ) throws -> [UInt8] {
        let sender = Array(key.publicKey.x963Representation)
        let shared = try key.sharedSecretFromKeyAgreement(with: receiver).withUnsafeBytes { Array($0) }
        let info = Array("WebPush: info\0".utf8) + Array(receiver.x963Representation) + sender
        let material = RoostCore.HKDF.derive(from: shared, salt: secret, info: info, count: 32)
        func derive(_ name: String, count: Int) -> [UInt8] {
            RoostCore.HKDF.derive(
                from: material, salt: salt, info: Array("Content-Encoding: \(name)\0".utf8), count: count)
        }
        // The 2 marks the last record.
        let record = content + [2]
        let box = try AES.GCM.seal(
            record, using: SymmetricKey(data: derive("aes128gcm", count: 16)),
            nonce: AES.GCM.Nonce(data: derive("nonce", count: 12)))
        let recordSize: [UInt8] = [0, 0, 0x10, 0]
        return Array([salt, recordSize, [UInt8(sender.count)], sender, Array(box.ciphertext), Array(box.tag)].joined())
    }
}
