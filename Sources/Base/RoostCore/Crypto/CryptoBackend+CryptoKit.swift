#if canImport(CryptoKit)
    import CryptoKit
    import Foundation

    /// The primitives on Apple's systems, which have no libcrypto. `CryptoBackend+OpenSSL.swift` has the same
    /// interface. `Tests/cryptokit` compiles and tests this file on Linux.
    ///
    /// The callers check the lengths of keys, nonces and signatures.
    enum CryptoBackend {
        struct SHA256State: Sendable {
            private var hasher: CryptoKit.SHA256 = CryptoKit.SHA256()

            mutating func update(_ bytes: UnsafeRawBufferPointer) {
                hasher.update(bufferPointer: bytes)
            }

            func writeDigest(to digest: UnsafeMutableBufferPointer<UInt8>) {
                hasher.finalize().withUnsafeBytes { UnsafeMutableRawBufferPointer(digest).copyMemory(from: $0) }
            }
        }

        static func writeSHA256(of bytes: UnsafeRawBufferPointer, to digest: UnsafeMutableBufferPointer<UInt8>) {
            var state = SHA256State()
            state.update(bytes)
            state.writeDigest(to: digest)
        }

        static func isEd25519Signature(_ signature: [UInt8], by key: [UInt8], of message: [UInt8]) -> Bool {
            do {
                let key = try Curve25519.Signing.PublicKey(rawRepresentation: key)
                return key.isValidSignature(signature, for: message)
            } catch {
                return false
            }
        }

        static func deriveHKDF(from secret: [UInt8], salt: [UInt8], info: [UInt8], count: Int) -> [UInt8] {
            CryptoKit.HKDF<CryptoKit.SHA256>
                .deriveKey(inputKeyMaterial: SymmetricKey(data: secret), salt: salt, info: info, outputByteCount: count)
                .withUnsafeBytes { [UInt8]($0) }
        }

        /// Encrypts or decrypts in place. The tag is at the end of `bytes`. Returns whether it succeeded.
        static func transformAESGCM(
            _ bytes: inout [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8], isSealing: Bool
        ) -> Bool {
            let key = SymmetricKey(data: key)
            let count = bytes.count - AESGCM.tagBytes
            do {
                let nonce = try AES.GCM.Nonce(data: nonce)
                if isSealing {
                    let box = try AES.GCM.seal(bytes[..<count], using: key, nonce: nonce, authenticating: associated)
                    bytes.replaceSubrange(..<count, with: box.ciphertext)
                    bytes.replaceSubrange(count..., with: box.tag)
                } else {
                    let box = try AES.GCM.SealedBox(nonce: nonce, ciphertext: bytes[..<count], tag: bytes[count...])
                    let plain = try AES.GCM.open(box, using: key, authenticating: associated)
                    bytes.replaceSubrange(..<count, with: plain)
                }
                return true
            } catch {
                return false
            }
        }
    }
#endif
