/// Every random value of the protocol comes from here, so that tests can repeat them.
public protocol Randomness {
    /// Random bytes that nobody can predict.
    mutating func bytes(_ count: Int) -> [UInt8]
    /// ML-KEM-768 with random values of its own.
    mutating func encapsulate(_ publicKey: [UInt8]) throws(Refused) -> Encapsulation
}

/// A secret, and the ciphertext from which the owner of the private key gets the same secret.
public struct Encapsulation: Sendable {
    /// 32 bytes.
    public let secret: SecretBytes
    /// 1,088 bytes.
    public let ciphertext: [UInt8]

    /// Creates a result of `Randomness.encapsulate`.
    public init(secret: SecretBytes, ciphertext: [UInt8]) {
        self.secret = secret
        self.ciphertext = ciphertext
    }
}

/// Randomness from a generator. Clients pass the system's generator, the simulator one with a seed.
///
/// Ciphertexts of ML-KEM differ in each run also with a seed: swift-crypto draws them itself. No decision depends on
/// them.
public struct GeneratedRandomness<Generator: RandomNumberGenerator>: Randomness {
    private var generator: Generator

    /// Wraps a generator.
    public init(_ generator: Generator) {
        self.generator = generator
    }

    /// Bytes from the generator.
    public mutating func bytes(_ count: Int) -> [UInt8] {
        (0..<count).map { _ in UInt8.random(in: .min ... .max, using: &generator) }
    }

    /// ML-KEM-768 of swift-crypto.
    public mutating func encapsulate(_ publicKey: [UInt8]) throws(Refused) -> Encapsulation {
        try Primitives.encapsulate(publicKey)
    }
}

extension GeneratedRandomness: Sendable where Generator: Sendable {}
