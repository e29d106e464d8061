import RoostCore
import RoostEncryption
import Testing

/// A server for whole clients that does as a test says. Each call returns when all devices have come to rest.
final class HostileServer {
    typealias Random = GeneratedRandomness<SeededRandom>

    final class Device {
        var session: EncryptedSession
        var actions: [EncryptedSession.Action] = []
        var records: [SessionRecord: [UInt8]] = [:]
        /// Changes or withholds a message on its way to this device.
        var tamper: (Incoming) -> Incoming? = { $0 }
        /// Replaces the answer to a request of this device.
        var lie: (EncryptedSession.Request) -> EncryptedSession.Answer? = { _ in nil }

        init(_ own: OwnDevice) { session = EncryptedSession(own: own) }

        var user: UserName { session.user }
        var id: DeviceID { session.keys.own.device }
        var shown: [Content] { actions.compactMap { if case .show(let message) = $0 { message.content } else { nil } } }
        var posts: [EncryptedSession.Post] { actions.compactMap { if case .post(let post) = $0 { post } else { nil } } }

        func wasTold(_ notice: EncryptedSession.Notice) -> Bool { actions.contains(.notice(notice)) }
    }

    let address = Address(group: 7)
    var group: Group?
    var chains: [UserName: DeviceChain] = [:]
    var devices: [Device] = []
    /// Whether messages get `sent`.
    var confirms = true
    /// What `welcome` says of the last restore.
    var restoredAt: WallTime = 0
    private var prekeys: [DeviceID: [UInt8]] = [:]
    private var link: (device: DeviceID, keys: [UInt8], request: [UInt8], answer: [UInt8]?) = (0, [], [], nil)
    private var now: WallTime = 1_800_000_000_000
    private var random = Random(SeededRandom(seed: 1))
    private var work: [(Device, EncryptedSession.Action)] = []
    private var isWorking = false
    private var number: UInt64 = 0

    // MARK: Devices

    func logIn(_ name: String, device id: DeviceID? = nil) throws -> Device {
        let device = Device(try OwnDevice(user: .test(name), device: id ?? DeviceID(next()), random: &random))
        devices.append(device)
        try connect(device)
        return device
    }

    private func connect(_ device: Device, backlog: () throws -> Void = {}) throws {
        try pass(to: device) { $0.connected(restoredAt: restoredAt, now: $1, random: &$2) }
        try backlog()
        try pass(to: device) { $0.drained(now: $1, random: &$2) }
    }

    func restart(_ device: Device, backlog: () throws -> Void = {}) throws {
        device.session = try EncryptedSession(device.records)
        try connect(device, backlog: backlog)
    }

    func link(by old: Device) throws -> Device {
        let new = try logIn(old.user.text)
        let (code, actions) = new.session.startLinking(now: now, random: &random)
        try pass(to: new) { _, _, _ in actions }
        try pass(to: old) { session, _, _ in try session.addDevice(code: code) }
        try wait(seconds: 6)
        return new
    }

    func wait(seconds: Int) throws {
        for _ in 0..<seconds {
            now = now + .seconds(1)
            for device in devices { try pass(to: device) { $0.wake(now: $1, random: &$2) } }
        }
    }

    func pass(
        to device: Device, _ event: (inout EncryptedSession, WallTime, inout Random) throws -> [EncryptedSession.Action]
    ) throws {
        let actions = try event(&device.session, now, &random)
        for case .save(let records) in actions {
            for record in records { device.records[record] = device.session.bytes(of: record) }
        }
        device.actions += actions
        work += actions.map { (device, $0) }
        guard !isWorking else { return }
        isWorking = true
        defer { isWorking = false }
        while !work.isEmpty {
            let (device, action) = work.removeFirst()
            if case .post(let post) = action { try take(post, from: device) }
            guard case .request(let request) = action else { continue }
            let answer = try device.lie(request) ?? answer(request, of: device)
            try pass(to: device) { $0.answered(request, with: answer, now: $1, random: &$2) }
        }
    }

    private func next() -> UInt64 {
        number += 1
        return number
    }

    // MARK: Messages

    func send(_ content: Content, from device: Device, to: Address) throws {
        try pass(to: device) { try $0.compose(content, to: to, now: $1, random: &$2)?.actions ?? [] }
    }

    /// Encrypts outside the rules of a client.
    func seal(_ content: Content, with keys: inout KeyStore, for reader: Device) throws -> [UInt8] {
        let prekeys = [Reader(user: reader.user, device: reader.id): prekeys[reader.id] ?? []]
        return try keys.seal(content.json(), to: reader.user, prekeys: prekeys, now: now, random: &random).body
    }

    func deliver(_ body: [UInt8], isControl: Bool = false, from: Device, to: Address, on reader: Device) throws {
        let key = StreamKey(device: from.id, stream: 1)
        let place = Incoming.Place(
            from: from.user, to: to, key: key, number: StreamNumber(clamping: next()), sentAt: now)
        let honest = Incoming(place: place, isControl: isControl, lifetimeSeconds: 0, body: body)
        if let incoming = reader.tamper(honest) { try pass(to: reader) { $0.receive(incoming, now: $1, random: &$2) } }
    }

    private func take(_ post: EncryptedSession.Post, from device: Device) throws {
        guard confirms else { return }
        try pass(to: device) { session, now, _ in session.sent(post.id, now: now) }
        let users = post.to.user.map { [$0, device.user] } ?? members.members
        for reader in devices where reader !== device && users.contains(reader.user) {
            try deliver(post.body, isControl: post.isControl, from: device, to: post.to, on: reader)
        }
    }

    // MARK: The group

    var members: MembersAnswer {
        MembersAnswer(
            group: address, version: UInt32(group?.version.rawValue ?? 0),
            isLinkOpen: group?.invitationHash.isEmpty == false,
            members: group?.presentMembers.compactMap(\.address.user) ?? [])
    }

    func createGroup(by admin: Device) throws {
        group = try Group.create(by: Address(admin.user), name: "hens", with: [], id: next(), at: 1).get()
        try publish(hiddenFrom: nil)
    }

    func signature(of admin: Device, adding new: Device, isInvitation: Bool = false) throws -> GroupSignature? {
        let signed = try #require(try admin.session.signAdding([new.user], to: address))
        let bytes = isInvitation ? signed.invitations[0] : signed.signature
        return GroupSignature(bytes, device: admin.id, version: signed.version, isInvitation: isInvitation)
    }

    func edit(_ edit: Group.Edit, by: Device, _ signature: GroupSignature? = nil, hiddenFrom: Device? = nil) throws {
        let id = next()
        try group?.make(edit, by: Address(by.user), id: id, at: 1, signature: signature)
        try publish(hiddenFrom: hiddenFrom)
    }

    func restore(_ saved: Group?, at version: GroupVersion) throws {
        group = saved
        group?.resume(at: version, time: 1)
        try publish(hiddenFrom: nil)
    }

    private func publish(hiddenFrom: Device?) throws {
        let group = try #require(group)
        let event = try #require(group.events.last)
        let audience = group.audience(ofEvent: group.version).map(\.address.user)
        // Everybody has the event before anybody's answer to it.
        isWorking = true
        for device in devices where device !== hiddenFrom && audience.contains(device.user) {
            let body = event.body(in: group, isForAuthor: event.author.user == device.user)
            let news = try GroupNews(event: body, in: address)
            try pass(to: device) { $0.takeNews(news, now: $1, random: &$2) }
        }
        isWorking = false
        try wait(seconds: 1)
    }

    // MARK: Resources

    func keys(_ chain: DeviceChain, from: Int) -> EncryptedSession.Answer {
        .keys(
            KeysAnswer(
                user: chain.user, identity: chain.identity ?? [], length: chain.entries.count, from: from,
                entries: Array(chain.entries.dropFirst(from).prefix(64)), prekeys: prekeys, head: chain.head))
    }

    private func answer(_ request: EncryptedSession.Request, of device: Device) throws -> EncryptedSession.Answer {
        let isMember = members.members.contains(device.user)
        switch request {
        case .fetchKeys(let user, let from):
            return chains[user].map { keys($0, from: from) } ?? .refused(code: "NO_KEYS", text: "")
        case .appendEntries(let entries, let at) where at == chains[device.user]?.entries.count ?? 0:
            for entry in entries { try chains[device.user, default: DeviceChain(user: device.user)].append(entry) }
        case .uploadPrekey(_, let prekey): prekeys[device.id] = prekey
        case .requestLink(let keys, let tag): link = (device.id, keys, tag, nil)
        case .answerLink(_, let tag): link.answer = tag
        case .fetchLink: return .link(device: link.device, keys: link.keys, request: link.request, answer: link.answer)
        case .fetchPrivacy: return .privacy(isOpen: true)
        case .fetchGroups: return .groups(isMember ? [address] : [])
        case .fetchGroup: return isMember ? .members(members) : .refused(code: "UNKNOWN_GROUP", text: "")
        default: break
        }
        return .done
    }
}
