import Foundation
import NIOHTTP1
import RoostCore

extension RoostClient {
    /// Finds a person. Returns `nil` if there is none, or if their settings hide them.
    public func findUser(_ lookup: Lookup) async throws(Failure) -> Profile? {
        func escaped(_ text: String) -> String { text.utf8.map { String(format: "%%%02X", $0) }.joined() }
        let path =
            switch lookup {
            case .name(let name): "/v1/users/\(try Self.userName(name))"
            case .email(let address): "/v1/users?email=\(escaped(address))"
            case .mobile(let number): "/v1/users?mobile=\(escaped(number))"
            }
        return try await find(path, Profile.self, missing: "UNKNOWN_USER")
    }

    /// When operators gave this name out again after its account was deleted; `nil` if they never did. Ask after a
    /// new identity, because the name may belong to another person now.
    public func releaseDate(ofName user: String) async throws(Failure) -> Date? {
        struct Release: Decodable { let releasedAtMs: Double? }
        let release = try await find("/v1/users/\(Self.userName(user))", Release.self, missing: "UNKNOWN_USER")
        return release?.releasedAtMs.map { Date(timeIntervalSince1970: $0 / 1000) }
    }

    /// Whether a device of this person has published its keys. Until then, messages to them wait on this device.
    public func hasKeys(_ user: String) async throws(Failure) -> Bool {
        struct Keys: Decodable {
            struct Prekey: Decodable {}
            /// Missing in the first part of a long chain.
            let prekeys: [Prekey]?
            let deleted: Bool?
        }
        let keys = try await find("/v1/users/\(Self.userName(user))/keys", Keys.self, missing: "NO_KEYS")
        guard keys?.deleted != true else {
            throw .refused(code: "UNKNOWN_USER", text: "\(user) has deleted the account")
        }
        return keys != nil && keys?.prekeys?.isEmpty != true
    }

    /// Fetches the names of this person's contacts.
    public func contacts() async throws(Failure) -> [String] {
        struct List: Decodable { let contacts: [String] }
        return try await request(.GET, "/v1/contacts", as: List.self).contacts
    }

    /// Adds a contact, without telling them.
    public func addContact(_ user: String) async throws(Failure) {
        try await request(.PUT, "/v1/contacts/\(Self.userName(user))")
    }

    /// Removes a contact.
    public func removeContact(_ user: String) async throws(Failure) {
        try await request(.DELETE, "/v1/contacts/\(Self.userName(user))")
    }

    /// Fetches the names of the people whom this person has blocked.
    public func blockedUsers() async throws(Failure) -> [String] {
        struct List: Decodable { let blocked: [String] }
        return try await request(.GET, "/v1/blocks", as: List.self).blocked
    }

    /// Blocks a person, without telling them. The nodes drop their messages, except those in groups.
    public func block(_ user: String) async throws(Failure) {
        try await request(.PUT, "/v1/blocks/\(Self.userName(user))")
    }

    /// Ends a block. Dropped messages do not come back.
    public func unblock(_ user: String) async throws(Failure) {
        try await request(.DELETE, "/v1/blocks/\(Self.userName(user))")
    }

    func find<Value: Decodable & Sendable>(
        _ path: String, _ type: Value.Type, missing code: String
    ) async throws(Failure) -> Value? {
        do {
            return try await request(.GET, path, as: type)
        } catch {
            guard case .refused(code, _) = error else { throw error }
            return nil
        }
    }
}
