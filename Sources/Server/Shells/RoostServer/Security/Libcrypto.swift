import COpenSSL

/// Settings of OpenSSL's libcrypto for the whole process.
public enum Libcrypto {
    /// Keeps libcrypto from freeing its state in `exit`. Threads that still use it, such as the one that watches key
    /// files, would crash the process. It has no effect after the first use of libcrypto.
    public static func skipCleanupAtExit() {
        OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil)
    }
}
