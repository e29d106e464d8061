import RoostCore

/// Tells today's holders of some names from earlier ones.
struct ReportedNames {
    private enum Holder {
        case nobody
        case person(after: WallTime?)
    }

    private static let namesAtOnce: Int = 16

    private var holders: [String: Holder] = [:]

    /// Stops after the first round with a failure, because each one may take a whole timeout.
    init(of names: [String], access: AccountAccess) async throws {
        let users: [UserName] = Set(names).sorted().compactMap { UserName($0) }
        for start in stride(from: 0, to: users.count, by: Self.namesAtOnce) where holders.count == start {
            let round: [UserName] = Array(users[start...].prefix(Self.namesAtOnce))
            let found: [Holder?] = try await round.mapSideBySide { await Self.holder(of: $0, access: access) }
            for (user, holder) in zip(round, found) { holders[user.text] = holder }
        }
    }

    /// What has become of the account that had a name at that time.
    func account(_ name: String, at time: WallTime) -> MessageReport.AccountState {
        switch holders[name] {
        case nil: .unknown
        case .nobody: .gone
        case .person(after: let release): time < release ?? 0 ? .gone : .present
        }
    }

    private static func holder(of name: UserName, access: AccountAccess) async -> Holder? {
        do {
            guard try await access.account(named: name)?.isPerson == true else { return .nobody }
            return .person(after: try await access.releaseTime(of: name))
        } catch {
            return nil
        }
    }
}
