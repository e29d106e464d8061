import RoostCore
import RoostEncryption
import RoostRegisters

/// The HTTP resources, on the registers of the nodes. Chains stay too short for pages.
extension World {
    private typealias Answer = EncryptedSession.Answer

    private struct Failure: Error {
        let answer: Answer

        static func refused(_ code: String) -> Failure { Failure(answer: .refused(code: code, text: code)) }
    }

    mutating func serve(_ request: EncryptedSession.Request, of caller: Reader) -> EncryptedSession.Answer {
        do throws(Failure) {
            let own = try loggedIn(caller.user)
            guard own.contains(caller.device) else { throw .refused("UNAUTHENTICATED") }
            return try serve(request, of: caller, loggedIn: own)
        } catch {
            return error.answer
        }
    }

    private mutating func serve(
        _ request: EncryptedSession.Request, of caller: Reader, loggedIn: [DeviceID]
    ) throws(Failure) -> Answer {
        let user = caller.user
        switch request {
        case .fetchKeys(let other, let from): return .keys(try readKeys(of: other, from: from))
        case .appendEntries(let bytes, let at):
            let entries = bytes.compactMap { ChainEntry($0) }
            let removed = entries.filter { $0.change == .remove }.map(\.device)
            guard entries.allSatisfy({ (loggedIn + removed).contains($0.device) }) else {
                throw .refused("UNKNOWN_DEVICE")
            }
            try change(user, .append(entries, at: at))
            for device in removed where loggedIn.contains(device) { try logOut(device, of: user) }
        case .beginIdentity(let entry):
            for device in loggedIn where device != caller.device { try logOut(device, of: user) }
            try change(user, .restart(surely { ChainEntry(entry) }))
        case .uploadPrekey(_, let prekey):
            guard let device = try keys(of: user).device(caller.device) else { throw .refused("NO_KEYS") }
            try change(user, .putPrekey(surely { Prekey(prekey) }, of: device.id, signingKey: device.signingKey))
        case .requestLink(let keys, let tag):
            let link = DeviceLink(device: caller.device, keys: keys, request: tag, endsAt: 1)
            try change(user, .ask(surely { link }))
        case .answerLink(let device, let tag): try change(user, .answer(device, tag))
        case .fetchLink:
            guard let link = try keys(of: user).link else { throw .refused("NO_LINK") }
            return .link(device: link.device, keys: link.keys, request: link.request, answer: link.answer)
        case .fetchPrivacy: return .privacy(isOpen: true)
        case .fetchGroups: return .groups(try group(of: user) == nil ? [] : [World.group])
        case .fetchGroup:
            guard let group = try group(of: user) else { throw .refused("UNKNOWN_GROUP") }
            return .members(
                MembersAnswer(
                    group: World.group, version: UInt32(group.version.rawValue), isLinkOpen: false,
                    members: group.presentMembers.compactMap(\.address.user)))
        }
        return .done
    }

    private mutating func readKeys(of user: UserName, from: Int) throws(Failure) -> KeysAnswer {
        let loggedIn = try loggedIn(user)
        let keys = try keys(of: user)
        var prekeys: [DeviceID: [UInt8]] = [:]
        for device in keys.devices where loggedIn.contains(device.id) { prekeys[device.id] = device.prekey?.bytes }
        return KeysAnswer(
            user: user, identity: keys.identity, length: keys.length, from: from,
            entries: keys.recent.dropFirst(from).map(\.bytes), prekeys: prekeys, head: keys.recent.last?.hash)
    }

    private mutating func loggedIn(_ user: UserName) throws(Failure) -> [DeviceID] {
        let value = try ask(.read(Address(user)))
        guard !value.isEmpty else { throw .refused("UNKNOWN_USER") }
        let account = surely { try Account(decoding: value) }
        guard account.state != .deleted else { throw .refused("UNKNOWN_USER") }
        return account.devices.map(\.id)
    }

    private mutating func logOut(_ device: DeviceID, of user: UserName) throws(Failure) {
        _ = try ask(.change(Address(user), .account(.removeDevice(device))))
        ledger.loggedOutBefore[device] = nextConnection
    }

    private mutating func group(of user: UserName) throws(Failure) -> Group? {
        Group(stored: try ask(.read(World.group))).flatMap { $0.contains(Address(user)) ? $0 : nil }
    }

    private mutating func keys(of user: UserName) throws(Failure) -> PublishedKeys {
        let value = try ask(.read(Address(user).part(PublishedKeys.part)))
        guard let keys = checkChain(value, of: user) else { throw .refused("NO_KEYS") }
        return keys
    }

    private mutating func change(_ user: UserName, _ edit: KeysChange.Edit) throws(Failure) {
        let value = try ask(.change(Address(user).part(PublishedKeys.part), .keys(KeysChange(of: user, edit))))
        _ = checkChain(value, of: user)
    }

    private mutating func ask(_ request: RegisterRequest) throws(Failure) -> [UInt8] {
        switch nodes.ask(request) {
        case .value(let value): return value
        case .refused(KeyRefusal.changedMeanwhile.rawValue): throw .refused("CHANGED_MEANWHILE")
        case .refused: throw .refused("BAD_KEYS")
        case .unavailable, .outcomeUnknown: throw Failure(answer: .unavailable)
        }
    }
}
