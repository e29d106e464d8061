import RoostAPI
import RoostCore
import RoostRing

/// Finds the names and handles of a new region that other regions have too. It keeps only the new region's in memory.
struct NameComparison {
    private struct Key: Hashable {
        let kind: String
        let value: String
    }

    static let nameKind: String = "name"

    private let dropsNames: Bool
    private let dropsHandles: Bool
    private var holders: [Key: RegionsAnswer.Holder] = [:]
    private var found: [RegionsAnswer.Conflict] = []
    /// The people at a provider who have two accounts.
    private(set) var signOns: [RegionsAnswer.Conflict] = []

    init(dropsNames: Bool, dropsHandles: Bool) { (self.dropsNames, self.dropsHandles) = (dropsNames, dropsHandles) }

    /// Handles come first, because dropping one needs its account.
    var conflicts: [RegionsAnswer.Conflict] { found.sorted { ($0.kind, $0.value) < ($1.kind, $1.value) } }

    /// Takes an account. Those of the new region must come first.
    mutating func add(_ account: ListedAccount, of region: Region, isNew: Bool) {
        let holder = RegionsAnswer.Holder(
            region: region.name, cluster: "\(region.id)", user: account.user, state: account.state,
            createdAtMs: account.createdAtMs)
        let fields: [(String, String?)] = [
            (Self.nameKind, account.user), ("email", account.email), ("mobile", account.mobile),
        ]
        for case (let kind, let value?) in fields {
            let (key, isName): (Key, Bool) = (Key(kind: kind, value: value), kind == Self.nameKind)
            if isNew {
                holders[key] = holder
            } else if let new = holders[key], isName || new.user != holder.user {
                let isDropped: Bool = isName ? dropsNames : dropsHandles
                found.append(.init(kind: kind, value: value, existing: holder, new: new, dropped: isDropped))
            }
        }
        for person in account.signOns ?? [] {
            guard let issuer = person.issuer, let subject = person.subject else { continue }
            let key: Key = Key(kind: issuer, value: subject)
            if isNew {
                holders[key] = holder
            } else if let new = holders[key], new.user != holder.user {
                signOns.append(.init(kind: "sign-on", value: subject, existing: holder, new: new, dropped: false))
            }
        }
    }
}
