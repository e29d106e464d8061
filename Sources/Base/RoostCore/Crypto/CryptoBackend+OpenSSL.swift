#if !canImport(CryptoKit)
    import COpenSSL

    /// The primitives on Linux, from OpenSSL's libcrypto. `CryptoBackend+CryptoKit.swift` has the same interface.
    ///
    /// The callers check the lengths of keys, nonces and signatures.
    enum CryptoBackend {
        struct SHA256State: Sendable {
            private var context: SHA256_CTX = SHA256_CTX()

            init() {
                SHA256_Init(&context)
            }

            mutating func update(_ bytes: UnsafeRawBufferPointer) {
                SHA256_Update(&context, bytes.baseAddress, bytes.count)
            }

            func writeDigest(to digest: UnsafeMutableBufferPointer<UInt8>) {
                var context = context
                SHA256_Final(digest.baseAddress, &context)
            }
        }

        /// Uses the context functions: the one-call form looks up its algorithm each time, under a lock, which takes
        /// several times as long as hashing a chat message.
        static func writeSHA256(of bytes: UnsafeRawBufferPointer, to digest: UnsafeMutableBufferPointer<UInt8>) {
            var context = SHA256_CTX()
            SHA256_Init(&context)
            SHA256_Update(&context, bytes.baseAddress, bytes.count)
            SHA256_Final(digest.baseAddress, &context)
        }

        static func isEd25519Signature(_ signature: [UInt8], by key: [UInt8], of message: [UInt8]) -> Bool {
            guard let key = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nil, key, key.count) else { return false }
            defer { EVP_PKEY_free(key) }
            guard let context = EVP_MD_CTX_new() else { preconditionFailure("no memory to check a signature") }
            defer { EVP_MD_CTX_free(context) }
            guard EVP_DigestVerifyInit(context, nil, nil, nil, key) == 1 else { return false }
            return EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
        }

        static func deriveHKDF(from secret: [UInt8], salt: [UInt8], info: [UInt8], count: Int) -> [UInt8] {
            let context = EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nil)
            defer { EVP_PKEY_CTX_free(context) }
            var output = [UInt8](repeating: 0, count: count)
            var length = count
            guard EVP_PKEY_derive_init(context) == 1, EVP_PKEY_CTX_set_hkdf_md(context, EVP_sha256()) == 1,
                EVP_PKEY_CTX_set1_hkdf_key(context, secret, Int32(secret.count)) == 1,
                salt.isEmpty || EVP_PKEY_CTX_set1_hkdf_salt(context, salt, Int32(salt.count)) == 1,
                info.isEmpty || EVP_PKEY_CTX_add1_hkdf_info(context, info, Int32(info.count)) == 1,
                EVP_PKEY_derive(context, &output, &length) == 1
            else { preconditionFailure("libcrypto cannot derive a key") }
            return output
        }

        /// Encrypts or decrypts in place. The tag is at the end of `bytes`. Returns whether it succeeded.
        static func transformAESGCM(
            _ bytes: inout [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8], isSealing: Bool
        ) -> Bool {
            guard let context = EVP_CIPHER_CTX_new() else { preconditionFailure("no memory for encryption") }
            defer { EVP_CIPHER_CTX_free(context) }
            check(EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nil, key, nonce, isSealing ? 1 : 0))
            var written: Int32 = 0
            if !associated.isEmpty {
                check(EVP_CipherUpdate(context, nil, &written, associated, Int32(associated.count)))
            }
            let count = bytes.count - AESGCM.tagBytes
            return bytes.withUnsafeMutableBufferPointer { buffer in
                let text = buffer.baseAddress
                let tag = text.map { $0 + count }
                let tagBytes = Int32(AESGCM.tagBytes)
                if !isSealing { check(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, tagBytes, tag)) }
                if count > 0 { check(EVP_CipherUpdate(context, text, &written, text, Int32(count))) }
                let result = EVP_CipherFinal_ex(context, tag, &written)
                if isSealing { check(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, tagBytes, tag)) }
                return result == 1
            }
        }

        /// These calls fail only without memory, or if libcrypto lacks the cipher.
        private static func check(_ result: Int32) {
            precondition(result == 1, "libcrypto cannot encrypt")
        }
    }
#endif
