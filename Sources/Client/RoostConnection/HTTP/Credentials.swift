import RoostCore

/// What a device needs to connect. `POST /v1/users` and `POST /v1/sessions` return it once.
public struct Credentials: Codable, Equatable, Sendable {
    /// The user's name.
    public let user: String
    /// The device of the token.
    public let device: DeviceID
    /// The bearer token.
    public let token: String

    private enum CodingKeys: String, CodingKey {
        case user, device, token
    }

    /// Creates credentials.
    public init(user: String, device: DeviceID, token: String) {
        self.user = user
        self.device = device
        self.token = token
    }

    /// Decodes the JSON of the resources. The device is a decimal string, because JSON numbers cannot hold 64 bits.
    public init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        user = try container.decode(String.self, forKey: .user)
        token = try container.decode(String.self, forKey: .token)
        let text = try container.decode(String.self, forKey: .device)
        guard let device = DeviceID(text) else {
            throw DecodingError.dataCorruptedError(
                forKey: .device, in: container, debugDescription: "“\(text)” is not a device id")
        }
        self.device = device
    }

    /// Encodes the same JSON.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(user, forKey: .user)
        try container.encode(String(device), forKey: .device)
        try container.encode(token, forKey: .token)
    }
}
