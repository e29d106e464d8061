import Crypto

/// The primitives of the specification, section 2. All of them are swift-crypto's.
public enum Primitives {
    /// SHA-256.
    public static func hash(_ data: [UInt8]) -> [UInt8] {
        Array(SHA256.hash(data: data))
    }

    /// SHA-512.
    public static func longHash(_ data: [UInt8]) -> [UInt8] {
        Array(SHA512.hash(data: data))
    }

    /// HMAC with SHA-256.
    public static func hmac(_ key: SecretBytes, _ data: [UInt8]) -> SecretBytes {
        SecretBytes(Array(HMAC<SHA256>.authenticationCode(for: data, using: SymmetricKey(data: key.bytes))))
    }

    /// HKDF with SHA-256. `length` is at most 255 × 32 bytes.
    public static func hkdf(_ secret: SecretBytes, salt: [UInt8], info: [UInt8], length: Int) -> SecretBytes {
        let key = HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: secret.bytes), salt: salt, info: info, outputByteCount: length)
        return SecretBytes(key.withUnsafeBytes { Array($0) })
    }

    // MARK: AES-256-GCM

    private static let tagBytes = 16

    /// Encrypts with a nonce of zeros. Use each key for one plaintext only.
    public static func seal(_ plaintext: [UInt8], key: SecretBytes, aad: [UInt8]) -> [UInt8] {
        do {
            let box = try AES.GCM.seal(
                plaintext, using: SymmetricKey(data: key.bytes), nonce: zeroNonce(), authenticating: aad)
            return Array(box.ciphertext) + box.tag
        } catch {
            // The only reasons are a key of a wrong length, which no caller has, and no memory.
            preconditionFailure("AES-GCM cannot encrypt: \(error)")
        }
    }

    /// Decrypts the result of ``seal(_:key:aad:)``.
    public static func open(_ sealed: [UInt8], key: SecretBytes, aad: [UInt8]) throws(Refused) -> [UInt8] {
        guard sealed.count >= tagBytes else { throw Refused(.format, "sealed bytes have a tag") }
        do {
            let box = try AES.GCM.SealedBox(
                nonce: zeroNonce(), ciphertext: sealed.dropLast(tagBytes), tag: sealed.suffix(tagBytes))
            return Array(try AES.GCM.open(box, using: SymmetricKey(data: key.bytes), authenticating: aad))
        } catch {
            throw Refused(.tampered, "the tag is wrong")
        }
    }

    private static func zeroNonce() throws -> AES.GCM.Nonce {
        try AES.GCM.Nonce(data: [UInt8](repeating: 0, count: 12))
    }

    // MARK: X25519

    /// The public key of a private one, which has 32 bytes.
    public static func agreementPublic(_ secret: SecretBytes) throws(Refused) -> [UInt8] {
        do {
            return Array(
                try Curve25519.KeyAgreement.PrivateKey(rawRepresentation: secret.bytes).publicKey.rawRepresentation)
        } catch {
            throw Refused(.format, "a private key of X25519 has 32 bytes")
        }
    }

    /// The shared secret of two keys. Refuses zeros, because swift-crypto does not: the other side's key was no real
    /// one.
    public static func agree(_ secret: SecretBytes, _ publicKey: [UInt8]) throws(Refused) -> SecretBytes {
        let shared: [UInt8]
        do {
            shared = try Curve25519.KeyAgreement.PrivateKey(rawRepresentation: secret.bytes)
                .sharedSecretFromKeyAgreement(with: .init(rawRepresentation: publicKey)).withUnsafeBytes { Array($0) }
        } catch {
            throw Refused(.zeroSecret, "this is no usable key of X25519")
        }
        guard shared.contains(where: { $0 != 0 }) else {
            throw Refused(.zeroSecret, "this is no usable key of X25519")
        }
        return SecretBytes(shared)
    }

    // MARK: Ed25519

    /// The public key of a private one, which has 32 bytes.
    public static func signingPublic(_ secret: SecretBytes) throws(Refused) -> [UInt8] {
        do {
            return Array(try Curve25519.Signing.PrivateKey(rawRepresentation: secret.bytes).publicKey.rawRepresentation)
        } catch {
            throw Refused(.format, "a private key of Ed25519 has 32 bytes")
        }
    }

    /// Signs a label and the data. A signing key must not be used in any other way.
    public static func sign(_ data: [UInt8], label: StaticString, key: SecretBytes) throws(Refused) -> [UInt8] {
        do {
            let key = try Curve25519.Signing.PrivateKey(rawRepresentation: key.bytes)
            return Array(try key.signature(for: [UInt8](joining: .text(label), data)))
        } catch {
            throw Refused(.format, "a private key of Ed25519 has 32 bytes")
        }
    }

    /// Refuses a wrong signature.
    public static func check(
        _ signature: [UInt8], of data: [UInt8], label: StaticString, key: [UInt8]
    ) throws(Refused) {
        let isValid: Bool
        do {
            isValid = try Curve25519.Signing.PublicKey(rawRepresentation: key)
                .isValidSignature(signature, for: [UInt8](joining: .text(label), data))
        } catch {
            isValid = false  // These bytes are no key, so nothing can be signed with it.
        }
        guard isValid else { throw Refused(.signature, "the signature \"\(label)\" is wrong") }
    }

    // MARK: ML-KEM-768

    /// The public key, 1,184 bytes, of a seed of 64 bytes: d ‖ z.
    public static func kemPublic(_ seed: SecretBytes) throws(Refused) -> [UInt8] {
        do {
            return Array(
                try MLKEM768.PrivateKey(seedRepresentation: seed.bytes, publicKey: nil).publicKey.rawRepresentation)
        } catch {
            throw Refused(.format, "a seed of ML-KEM-768 has 64 bytes")
        }
    }

    /// Refuses bytes that are no public key.
    static func checkKem(_ publicKey: [UInt8]) throws(Refused) {
        do {
            _ = try MLKEM768.PublicKey(rawRepresentation: publicKey)
        } catch {
            throw Refused(.format, "this is no public key of ML-KEM-768")
        }
    }

    /// A new secret for the owner of this key.
    public static func encapsulate(_ publicKey: [UInt8]) throws(Refused) -> Encapsulation {
        do {
            let result = try MLKEM768.PublicKey(rawRepresentation: publicKey).encapsulate()
            return Encapsulation(
                secret: SecretBytes(result.sharedSecret.withUnsafeBytes { Array($0) }),
                ciphertext: Array(result.encapsulated))
        } catch {
            throw Refused(.format, "this is no public key of ML-KEM-768")
        }
    }

    /// The secret in a ciphertext. A wrong ciphertext gives another secret, not an error.
    public static func decapsulate(_ ciphertext: [UInt8], seed: SecretBytes) throws(Refused) -> SecretBytes {
        do {
            let key = try MLKEM768.PrivateKey(seedRepresentation: seed.bytes, publicKey: nil)
            return SecretBytes(try key.decapsulate(ciphertext).withUnsafeBytes { Array($0) })
        } catch {
            throw Refused(.format, "a ciphertext of ML-KEM-768 has 1088 bytes")
        }
    }
}
