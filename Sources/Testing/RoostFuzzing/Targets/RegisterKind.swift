import RoostCore
import RoostRegisters
import RoostServerCore
import RoostSimulator

/// The kinds of register, by address, and the changes that apply to each.
enum RegisterKind: UInt8 {
    case account, handle, people, joined, group, order, consent, keys, chainPage, home

    /// In the order of the cases, whose numbers are in the corpus.
    private static let stored: [StoredKind?] = [
        .account, .handle, .people, .groups, .group, .order, nil, .keys, .chainPage, .home,
    ]

    init(_ address: Address) {
        let kind: StoredKind? = address.storedKind == .firstHome ? .home : address.storedKind
        self = RegisterKind.stored.firstIndex(of: kind).flatMap { RegisterKind(rawValue: UInt8($0)) } ?? .consent
    }

    func canRead(_ value: [UInt8]) -> Bool { RegisterKind.stored[Int(rawValue)]?.canRead(value) ?? value.isEmpty }

    private static let user = UserName("p0")
    private static let id = UniqueID(high: 7, low: 7)
    static let homeMarks: [HomeMark] = HomeMark.Stage.allCases.map { HomeMark(version: 1, region: id, stage: $0) }

    var changes: [StoredChange] {
        guard let user = RegisterKind.user, let handle = Handle(email: "p0@example.org") else { return [] }
        switch self {
        case .account:
            let device = Account.Device(id: 77, secretHash: SHA256.hash([]), addedAt: 1)
            let claim = HandleClaim(handle: handle, id: RegisterKind.id)
            return [
                .putDevice(device), .renameDevice(77, "telephone"), .removeDevice(77), .beginClaim(claim),
                .confirmClaim(claim), .dropClaim(claim), .setDisabled(true), .setDisabled(false), .close, .delete,
            ].map { .account($0) }
        case .handle:
            return [.handle(HandleChange(from: nil, to: HandleHolder(user: user, id: RegisterKind.id)))]
        case .people:
            return People.List.allCases.flatMap { [.people(.add(user, $0)), .people(.remove(user, $0))] }
        case .joined:
            let entry = JoinedGroups.Entry(group: 9, notedAt: 1)
            return [.joined(.add(entry)), .joined(.remove(entry)), .joined(.close)]
        case .group: return groupChanges(by: Address(user))
        case .order:
            let items: [GroupOrder.Item] = [.message(StreamKey(device: 1, stream: 1), 1), .change(1), .change(2)]
            return [0, 1, 2].map { .order(.assign(items, generation: $0)) }
                + [.order(.finish(upTo: 1)), .order(.finish(upTo: .highest))]
        case .keys: return keyEdits(of: user).map { .keys(KeysChange(of: user, $0)) }
        case .chainPage: return [.chainPage(.clear)]
        case .home:
            let edits: [HomeChange] = RegisterKind.homeMarks.flatMap {
                [.raise(to: $0), .giveUp($0, stayingIn: $0.region)]
            }
            return (edits + [.leave(for: RegisterKind.id)]).map { .home($0) }
        case .consent: return []
        }
    }

    /// Edits of a chain that begins with device 1.
    private func keyEdits(of user: UserName) -> [KeysChange.Edit] {
        let key = [UInt8](repeating: 5, count: 32)
        guard let first = ChainEntry(unsigned: 1, isAdded: true, after: ChainEntry.start(of: user)),
            let next = ChainEntry(unsigned: 77, isAdded: true, after: first.hash),
            let prekey = Prekey([UInt8](repeating: 1, count: Prekey.byteCount)),
            let link = DeviceLink(device: 78, keys: key + key, request: key, endsAt: 1)
        else { return [] }
        return [
            .append([first], at: 0), .append([next], at: 1), .restart(first),
            .putPrekey(prekey, of: 1, signingKey: key), .ask(link), .answer(78, key), .clear,
        ]
    }

    private func groupChanges(by author: Address) -> [StoredChange] {
        guard let other = Address("somebody-else") else { return [] }
        let edits: [Group.Edit] = [
            .rename("hens"), .add([other]), .promote(other), .demote(other), .handOver(to: other), .remove([other]),
            .makeLink(hash: SHA256.hash([])), .join(hash: SHA256.hash([])), .revokeLink, .setAvatar("a"), .leave,
            .dissolve, .uninvite(other),
        ]
        return edits.enumerated().map { place, edit in
            .group(.edit(edit, by: author, id: UInt64(1000 + place), at: 1))
        } + [
            .group(.markPublished([.init(version: 1, number: 1)])),
            .group(.markPublished([.init(version: 5, number: 9)])),
        ]
    }
}
