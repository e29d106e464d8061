import Foundation
import RoostCore

/// A person at the provider, as operators see them at an account. The texts are absent until the next sign-on if
/// release 0.7 has made the tie.
public struct SignOnHolder: Codable, Equatable, Sendable {
    /// The provider.
    public var issuer: String?
    /// The provider's id of the person.
    public var subject: String?
    /// The address that the provider last gave.
    public var email: String?
    /// Whether the person can log in. A new password ends that.
    public var isConnected: Bool
}

/// Whose an account is at the provider, and what the logins of its devices rest on. It is stored as JSON in a part of
/// the user, so fields are only added, as optionals. Times are seconds since 1970.
package struct SignOnLedger: Codable, Equatable, Sendable {
    private static let peopleMax: Int = 8
    private static let changesMax: Int = 64

    struct Person: Codable, Equatable, Sendable {
        let key: String
        /// Whether this person's sign-up has made the account.
        let isFounder: Bool
        /// That of the person's tie.
        var salt: Data
        var issuer: String?
        var subject: String?
        var email: String?
        /// Those of later passwords that end the tie, but not the person's say.
        var laterSalts: [Data]?

        /// Somebody who has only connected may be a thief, and has no say after any other new password.
        func governs(_ account: Account) -> Bool {
            isFounder || ([salt] + (laterSalts ?? [])).contains(Data(account.password.salt))
        }
    }

    struct Login: Codable, Equatable, Sendable {
        /// See `Account.tokenMark(of:)`.
        let tokenMark: UInt64
        /// All three are `nil` for a login by password.
        let person: String?
        let session: String?
        let time: Int?
    }

    /// A later release of the name voids the ledger: nodes of release 0.7 do not empty it.
    let sinceMs: WallTime
    /// When the provider last vouched for one of the people; 0 after it has ended all sessions.
    var confirmedAt: Int = 0
    var people: [Person] = []
    var logins: [Login] = []

    static func decode(_ stored: [UInt8]) throws(Denial) -> SignOnLedger? {
        guard !stored.isEmpty else { return nil }
        return try coded(JSONDecoder().decode(SignOnLedger.self, from: Data(stored)))
    }

    package func holders(of account: Account) -> [SignOnHolder] {
        people.map {
            SignOnHolder(
                issuer: $0.issuer, subject: $0.subject, email: $0.email,
                isConnected: $0.salt == Data(account.password.salt))
        }
    }

    func governs(_ account: Account) -> Bool { people.contains { $0.governs(account) } }

    /// Several changes of the password can be under way, and each can fail. So the present salt stays in the list.
    mutating func keepSay(over account: Account, under salt: Data) {
        let present: Data = Data(account.password.salt)
        for index in people.indices where people[index].governs(account) && !people[index].isFounder {
            let others: [Data] = (people[index].laterSalts ?? []).filter { $0 != present }
            people[index].laterSalts = Array(others.suffix(Self.changesMax)) + [present, salt]
        }
    }

    /// A person who connects takes the place of the disconnected. The first person is never crowded out.
    mutating func add(_ visit: SignOnVisit, to account: Account, salt: Data) {
        let isConnected: Bool = salt == Data(account.password.salt)
        if !people.contains(where: { $0.key == visit.key }) {
            let isFounder: Bool = people.isEmpty && isConnected && account.password.isUnset
            people.append(Person(key: visit.key, isFounder: isFounder, salt: salt))
        }
        for index in people.indices where people[index].key == visit.key {
            // A second region's record of the person may have an earlier tie.
            if people[index].salt != Data(account.password.salt) { people[index].salt = salt }
            guard let person = visit.person else { continue }
            people[index].issuer = person.issuer
            people[index].subject = person.subject
            if let email = person.email { people[index].email = email }
        }
        if isConnected { people.removeAll { !$0.isFounder && $0.salt != salt } }
        if people.count > Self.peopleMax { people.remove(at: 1) }
    }

    /// Notes a device's login, and forgets those whose tokens are gone. Without a visit, it was by password.
    mutating func addLogin(tokenMark: UInt64, by visit: SignOnVisit?, to account: Account) {
        let marks: [UInt64] = account.devices.compactMap { account.tokenMark(of: $0.id) }
        logins.removeAll { $0.tokenMark == tokenMark || !marks.contains($0.tokenMark) }
        logins.append(
            Login(tokenMark: tokenMark, person: visit?.key, session: visit?.person?.session, time: visit?.time))
    }

    func login(of device: Account.Device, in account: Account) -> Login? {
        logins.first { $0.tokenMark == account.tokenMark(of: device.id) }
    }

    /// The time from which a login's age counts. One that is not noted is older than the ledger, or by a reset link.
    func start(of device: Account.Device, in account: Account) -> Int {
        guard let login = login(of: device, in: account) else { return max(confirmedAt, Int(device.addedAt.seconds)) }
        return login.time ?? confirmedAt
    }
}
