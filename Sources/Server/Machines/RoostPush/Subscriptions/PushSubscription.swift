import RoostCore

/// Where a device wants its pushes.
public enum PushSubscription: Equatable, Sendable {
    /// An endpoint with the keys of RFC 8291: an uncompressed point of P-256, and a secret.
    case webPush(Endpoint, publicKey: [UInt8], secret: [UInt8])
    /// A device token of APNs, in hexadecimal.
    case apns(token: String)
    /// A registration token of FCM.
    case fcm(token: String)

    private static let tokenLengthMax = 1024

    /// The service that it belongs to.
    public var service: PushService {
        switch self {
        case .webPush: .webPush
        case .apns: .apns
        case .fcm: .fcm
        }
    }

    /// Whether the keys have the right lengths, and a token needs no escaping in a path or in JSON.
    public var isWellFormed: Bool {
        let lengths = 1...PushSubscription.tokenLengthMax
        return switch self {
        case .webPush(_, let publicKey, let secret): publicKey.count == 65 && secret.count == 16
        case .apns(let token): lengths.contains(token.utf8.count) && token.allSatisfy { $0.isASCII && $0.isHexDigit }
        case .fcm(let token):
            lengths.contains(token.utf8.count)
                && token.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_:.".contains($0)) }
        }
    }

    func encode(to writer: inout ByteWriter) {
        writer.writeText(service.rawValue)
        switch self {
        case .webPush(let endpoint, let publicKey, let secret):
            writer.writeText(endpoint.text)
            writer.writeBytes(publicKey)
            writer.writeBytes(secret)
        case .apns(let token), .fcm(let token): writer.writeText(token)
        }
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        let service = PushService(rawValue: try reader.readText(limit: 16))
        let text = try reader.readText(limit: Endpoint.lengthMax)
        switch service {
        case .webPush:
            guard let endpoint = Endpoint(text) else { throw .invalidValue(field: "push endpoint") }
            self = .webPush(
                endpoint, publicKey: try reader.readBytes(limit: 65), secret: try reader.readBytes(limit: 16))
        case .apns: self = .apns(token: text)
        case .fcm: self = .fcm(token: text)
        case .webhook, nil: throw .invalidValue(field: "push service")
        }
        guard isWellFormed else { throw .invalidValue(field: "push subscription") }
    }
}
