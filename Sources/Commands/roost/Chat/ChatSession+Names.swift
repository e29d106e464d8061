import RoostClient
import RoostCore
import RoostTyping

/// Finds whom the person means.
extension ChatSession {
    /// The conversation with a user, or that of a group with this name or id.
    ///
    /// Anybody can call a group "bob", or register as "hens". So a name that could mean several means none.
    func conversation(named text: String, invitations: [String] = []) async throws -> String {
        if text.hasPrefix("~") { return try await client.conversation(text.lowercased()).id }
        let name: String = Typed.nameOrText(text)
        if text.hasPrefix("@") { return try await client.conversation(name).id }
        let all: [RoostClient.Conversation] = try await BareName(name: name, client: client).conversations()
        var matches = Set(all.filter { $0.title == text }.map(\.id) + invitations)
        if matches.isEmpty { matches = Set(all.filter { $0.title.lowercased() == text.lowercased() }.map(\.id)) }
        guard let match = matches.first else { return try await client.conversation(user(typed: text)).id }
        if all.contains(where: { $0.id == name }) { matches.insert(name) }
        do {
            if !matches.contains(name), let found = try await client.findUser(lookup(text)) {
                matches.insert(found.user)
            }
        } catch {
            // No user can have this name, or the device is offline and has only its history.
        }
        guard matches.count == 1 else { throw ChatFailure(BareName.ambiguity(of: text, between: Array(matches))) }
        return match
    }

    /// Makes a change for several people. If one of them does not exist, the error says who.
    func naming(_ names: [String], _ change: @MainActor ([String]) async throws -> RoostClient.Group) async throws
        -> RoostClient.Group
    {
        do {
            return try await change(names)
        } catch RoostClient.Failure.refused(code: "UNKNOWN_USER", let text) {
            for name in names.prefix(20) {
                guard try await client.findUser(.name(name)) == nil else { continue }
                throw ChatFailure("user not found: \(name). Check the spelling")
            }
            throw ChatFailure(text)
        }
    }

    private func user(typed text: String) async throws -> String {
        let wanted: RoostClient.Lookup = try lookup(text)
        if case .name(let name) = wanted { return name }
        guard let found = try await client.findUser(wanted) else {
            throw ChatFailure(
                "nobody can be found by \(text): people choose who may find them, so ask for the user name")
        }
        return found.user
    }

    private func lookup(_ text: String) throws -> RoostClient.Lookup {
        // Scripts write to user names that are all digits.
        switch UserName(text) == nil ? Typed.kind(of: text) : .name {
        case .name: return .name(Typed.nameOrText(text))
        case .email:
            guard let address = Typed.email(text) else { throw ChatFailure("\(text) is not an e-mail address") }
            return .email(address.text)
        case .mobile:
            guard let number = Typed.mobile(text) else {
                throw ChatFailure("a telephone number begins with its country, such as +49, and has 7 to 15 digits")
            }
            return .mobile(number.text)
        }
    }
}
