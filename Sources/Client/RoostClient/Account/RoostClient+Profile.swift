import NIOHTTP1

extension RoostClient {
    /// Fetches this person's profile and settings.
    public func account() async throws(Failure) -> Account {
        try await request(.GET, "/v1/me", as: Account.self)
    }

    /// Sets the name that others see: one line of at most 128 bytes, or nothing.
    public func setDisplayName(_ name: String) async throws(Failure) {
        try await request(.PATCH, "/v1/me", ["displayName": name])
    }

    /// Changes privacy settings.
    public func changePrivacy(_ change: PrivacyChange) async throws(Failure) {
        try await request(.PATCH, "/v1/me", ["privacy": change])
    }

    /// Sets the e-mail address by which others can find this person; `nil` removes it.
    public func setEmail(_ address: String?) async throws(Failure) {
        try await request(address == nil ? .DELETE : .PUT, "/v1/me/email", address.map { ["email": $0] })
    }

    /// Sets the telephone number by which others can find this person; `nil` removes it.
    public func setMobile(_ number: String?) async throws(Failure) {
        try await request(number == nil ? .DELETE : .PUT, "/v1/me/mobile", number.map { ["mobile": $0] })
    }

    /// Changes the password. All devices stay logged in.
    public func changePassword(from old: String, to new: String) async throws(Failure) {
        let body: [String: String] = ["password": old, "newPassword": new]
        try await AccountWatch.setPassword(of: self) {
            try await RoostClient.exchange(.PUT, "/v1/me/password", body, token: $0, nodes: $1)
        }
    }

    /// Deletes the account on the nodes, and the keys and the history on this device. The name stays taken.
    public func deleteAccount(password: String) async throws(Failure) {
        try await request(.DELETE, "/v1/me", ["password": password])
        try forgetAccount()
    }
}
