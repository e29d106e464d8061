import RoostCore

extension Address {
    /// The address of a part of this user or group.
    public func part(_ kind: StoredKind) -> Address { part(kind.rawValue) }

    /// The user of whom this is that part; `nil` for any other address.
    public func user(ofPart kind: StoredKind) -> Address? {
        let name: String = kind.rawValue
        guard text.hasSuffix(name), case let user = whole, user.length + 1 + name.utf8.count == length else {
            return nil
        }
        return user.kind == .user ? user : nil
    }

    /// What is stored at this address; `nil` for a part that only a later release knows.
    public var storedKind: StoredKind? {
        switch kind {
        case .user: return .account
        case .group: return .group
        case .claim: return .handle
        case .part: break
        }
        let name = String(decoding: text.utf8.drop { $0 != UInt8(ascii: "/") }.dropFirst(), as: UTF8.self)
        let isOfGroup: Bool = whole.isGroup
        guard let named = StoredKind(rawValue: name) else {
            return !isOfGroup && name.dropLast(2) == StoredKind.keys.rawValue ? .chainPage : nil
        }
        switch named.rules.place {
        case .ofUser: return !isOfGroup ? named : named == .home ? .firstHome : nil
        case .ofGroup, .ofCluster: return isOfGroup ? named : nil
        case .other: return nil
        }
    }

    /// Whether each region has this part for itself. An unknown one does if it has the form of a record.
    public var isRegional: Bool { kind == .part && storedKind.map { $0.rules.move == .stay } ?? whole.isGroup }

    /// Whether a restore leaves this register as it is.
    public var belongsToHosts: Bool {
        if case .leaveOut = storedKind?.rules.restore { true } else { false }
    }
}
