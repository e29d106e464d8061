import Foundation
import RoostCore
import RoostEncryption

/// The published test vectors. `Tests/Vectors/README.md` describes them. Other implementations must pass them too.
struct Vectors: Decodable, Sendable {
    static let all = Result { try load() }

    let devices: [Device]
    let primitives: Primitives
    let chains: [Chain]
    let link: Link
    let safetyNumber: Safety
    let prekeys: [Prekey]
    let handshakes: [Handshake]
    let ratchet: [RatchetStep]
    let bodies: [Body]
    let group: Group
    let conversation: Conversation

    private static func load() throws -> Vectors {
        var url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<4 { url.deleteLastPathComponent() }
        let json = try Data(contentsOf: url.appending(path: "Vectors/encryption.json"))
        return try JSONDecoder().decode(Vectors.self, from: json)
    }

    /// A byte string in hexadecimal.
    struct Hex: Decodable, Sendable {
        let bytes: [UInt8]
        var secret: SecretBytes { SecretBytes(bytes) }

        init(from decoder: any Decoder) throws {
            let digits = try decoder.singleValueContainer().decode(String.self).compactMap(\.hexDigitValue)
            bytes = stride(from: 0, to: digits.count - 1, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
        }
    }

    struct Name: Decodable, Sendable {
        let user: UserName

        init(from decoder: any Decoder) throws {
            let container = try decoder.singleValueContainer()
            guard let name = UserName(try container.decode(String.self)) else {
                throw DecodingError.dataCorruptedError(in: container, debugDescription: "not a name")
            }
            user = name
        }
    }

    /// A user and a device, as `["alice", 1]`.
    struct Party: Decodable, Sendable {
        let user: UserName
        let device: DeviceID

        init(from decoder: any Decoder) throws {
            var list = try decoder.unkeyedContainer()
            user = try list.decode(Name.self).user
            device = try list.decode(DeviceID.self)
        }
    }

    struct Device: Decodable, Sendable {
        let user: Name
        let device: DeviceID
        let signSecret, agreeSecret, signPublic, agreePublic, who: Hex
    }

    struct Primitives: Decodable, Sendable {
        struct Agreement: Decodable, Sendable { let secret, `public`, shared: Hex }
        struct RefusedKey: Decodable, Sendable { let `public`: Hex, reason: String }
        struct Signature: Decodable, Sendable { let secret, `public`, data, signature: Hex }
        struct Kem: Decodable, Sendable {
            struct Wrong: Decodable, Sendable { let flippedByte: Int, shared: Hex }
            let seed, `public`, ciphertext, shared: Hex
            let wrongCiphertext: Wrong
        }
        struct Derivation: Decodable, Sendable { let secret, salt, info, out: Hex }
        struct Encryption: Decodable, Sendable { let key, aad, plain, sealed: Hex }

        let x25519: Agreement
        let x25519Refused: [RefusedKey]
        let ed25519: Signature
        let mlkem768: Kem
        let hkdf: Derivation
        let aesgcm: Encryption
    }

    struct Chain: Decodable, Sendable {
        struct Step: Decodable, Sendable {
            let op: Int
            let device, signer: DeviceID
            let entry, headAfter: Hex
            let devicesAfter: [DeviceID]
        }
        struct Refused: Decodable, Sendable { let what: String, entry: Hex, reason: String }

        let user: Name
        let start, identity: Hex
        let steps: [Step]
        let next: Hex?
        let refused: [Refused]?
    }

    struct Link: Decodable, Sendable {
        let code: String
        let user: Name
        let device: DeviceID
        let request, head, answer: Hex
    }

    struct Safety: Decodable, Sendable { let identities: [Hex], number: String }

    struct Prekey: Decodable, Sendable {
        let user: Name
        let device: DeviceID
        let id: UInt32
        let agreeSecret, kemSeed, prekey: Hex
    }

    struct Handshake: Decodable, Sendable {
        let from, to: Party
        let ephemeralSecret, m, ratchetSecret, kemSecret, sessionId, sessionKey, opening: Hex
        let rootAfterFirstStep, firstChainKey, firstMessageKey: Hex
    }

    struct RatchetStep: Decodable, Sendable {
        let side, does: String
        let header, messageKey, rootAfter: Hex
        let newRatchetSecret: Hex?
        let skippedAfter: Int
    }

    struct Body: Decodable, Sendable {
        struct View: Decodable, Sendable { let senderEntries, otherEntries: Int, bytes: Hex }
        struct Slot: Decodable, Sendable { let reader: Party, messageKey, slot: Hex }

        let from, to: Name
        let device: DeviceID
        let view: View
        let content: String
        let payloadKey, payload, messageId, body: Hex
        let slots: [Slot]
    }

    struct Group: Decodable, Sendable {
        struct Key: Decodable, Sendable { let chain, `public`, secret: Hex }
        struct Message: Decodable, Sendable {
            let n: UInt32
            let payloadKey, view, messageId, body: Hex
            let content: String
        }
        struct Event: Decodable, Sendable {
            let version: UInt32
            let added, removed, notLetIn, membersAfter: [Name]
            let openLink: Bool?
            let signer: Party?
            let signature: Hex?
            let openLinkAfter: Bool
            let hashAfter: Hex
        }

        let group: String
        let version: UInt32
        let openLink: Bool
        let members: [Name]
        let membersHash, signature: Hex
        let signer: Party
        let senderKey: Key
        let messages: [Message]
        let events: [Event]
    }

    struct Conversation: Decodable, Sendable {
        struct Client: Decodable, Sendable {
            let user: Name
            let device: DeviceID
            let random: [Hex]
            let entry, prekey: Hex
        }
        struct Step: Decodable, Sendable {
            let from, to: Name
            let content, read: String
            let random: [Hex]
            let body: Hex
        }

        let clients: [Client]
        let steps: [Step]
    }
}
