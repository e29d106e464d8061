import RoostConnection
import RoostCore

/// An account of the population. All its bytes follow from its name, so a later run can check them.
///
/// Keys, signatures and the password's hash are random bytes of the right length. Nodes check signatures only when
/// they are published, and a resident logs in with its token.
struct Resident: Sendable {
    static let bodyBytes = 300

    let name: UserName
    private let seed: UInt64

    private enum Purpose: UInt64 {
        case secret = 1
        case password, entry, prekey, message
    }

    init(_ text: String) throws {
        guard let name = UserName(text) else { throw BenchFailure("\(text) is no user name") }
        self.name = name
        seed = SHA256.hash64(of: text)
    }

    var address: Address { Address(name) }
    var device: DeviceID { DeviceID(seed) }
    /// The stream in which it writes to each of the others.
    var stream: StreamKey { StreamKey(device: device, stream: 1) }
    var token: AccessToken { AccessToken(user: name, device: device, secret: bytes(AccessToken.secretBytes, .secret)) }
    var credentials: Credentials { Credentials(user: name.text, device: device, token: token.text) }
    var prekey: [UInt8] { [0, 0, 0, 1] + bytes(Prekey.byteCount - 4, .prekey) }

    /// The only entry of its device chain.
    var chainEntry: [UInt8] {
        let id: [UInt8] = withUnsafeBytes(of: device.rawValue.bigEndian) { Array($0) }
        let keys = bytes(2 * Ed25519.keyBytes, .entry)
        let signature = bytes(Ed25519.signatureBytes, .entry, variant: 1)
        return [ChainEntry.start(of: name), [1], id, keys, id, signature].reduce(into: []) { $0 += $1 }
    }

    func account(at time: WallTime) -> Account {
        let password = PasswordRecord(
            costLog2: 15, blockSize: 8, parallelism: 3, salt: bytes(16, .password),
            hash: bytes(32, .password, variant: 1))
        var account = Account(
            name: name, password: password, devices: [.init(id: device, secretHash: token.secretHash, addedAt: time)])
        account.visit(by: device, wallTime: time, idleDays: 1)
        return account
    }

    func keys() throws -> PublishedKeys {
        guard let entry = ChainEntry(chainEntry), let prekey = Prekey(prekey) else {
            throw BenchFailure("the keys of \(name) do not have the form that nodes store")
        }
        var keys = try PublishedKeys(of: name, first: entry)
        try keys.put(prekey, of: device, signingKey: keys.devices[0].signingKey)
        return keys
    }

    func message(_ number: StreamNumber, from sender: Resident) -> MessageContent {
        bytes(Resident.bodyBytes, .message, variant: sender.seed &+ number.rawValue)
            .withUnsafeBytes { MessageContent(plain: $0) }
    }

    private func bytes(_ count: Int, _ purpose: Purpose, variant: UInt64 = 0) -> [UInt8] {
        var random = SeededRandom(seed: seed &+ purpose.rawValue &+ (variant << 8))
        let words: [UInt64] = (0..<(count + 7) / 8).map { _ in random.next() }
        return words.withUnsafeBytes { Array(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
    }
}
