import RoostCore

/// A link with which a person sets a new password.
struct ResetLink: Codable {
    let user: String
    let link: String
    let code: String
    let expiresAtMs: WallTime

    /// `deed` is the last part of the resource's path.
    static func make(_ deed: String, for user: UserOptions, seconds: UInt32) async throws -> ResetLink {
        try await user.node.post("/admin/v1/users/\(user.name)/\(deed)", ["lifetimeS": seconds], as: ResetLink.self)
    }

    func show(asJSON: Bool) throws {
        if asJSON { return try printJSON(self) }
        print("Send this link only to \(user). It works once, until \(expiresAtMs.utcText).")
        LinkDisplay.show(link)
        print("It opens in a browser, or with: roost new-password LINK")
    }
}
