import RoostCore
import RoostEncryption
import Testing

/// People with several devices who talk through a cluster. A seed decides what happens next.
struct Conversation {
    typealias Random = GeneratedRandomness<SeededRandom>

    /// A text that somebody has written.
    struct Written {
        let text: String
        /// The devices that were in the chains when the nodes took the message; `nil` before that.
        var readers: [Reader]?
    }

    struct DraftName: Hashable {
        let writer: Reader
        let id: EncryptedSession.DraftID
    }

    var cluster = Cluster()
    private(set) var clients: [Reader: Client] = [:]
    private(set) var written: [DraftName: Written] = [:]
    var now: UInt64 = 1_800_000_000_000
    /// How many of 100 messages are lost or changed on their way to a device.
    var lostPercent = 0
    var changedPercent = 0
    /// How many of 100 events end with the client killed.
    var killedPercent = 0

    private var dice: SeededRandom
    private var random: Random

    init(seed: UInt64) {
        dice = SeededRandom(seed: seed)
        random = GeneratedRandomness(SeededRandom(seed: seed + 1_000_000))
    }

    // MARK: People

    mutating func register(_ name: String, _ device: DeviceID) throws -> Reader {
        let reader = Reader(user: .test(name), device: device)
        clients[reader] = try Client(reader, random: &random)
        try runUntilIdle()
        return reader
    }

    /// Adds a device as people do: the new one shows a code, and the person types it on an old one.
    mutating func link(_ device: DeviceID, by old: Reader) throws -> Reader {
        let new = try beginLink(device, by: old)
        try runUntilIdle()
        return new
    }

    /// The same, but returns when the old device has the code.
    mutating func beginLink(_ device: DeviceID, by old: Reader) throws -> Reader {
        let new = Reader(user: old.user, device: device)
        clients[new] = try Client(new, random: &random)
        try runUntilIdle()
        var code: LinkCode?
        try pass(to: new) { session, _, random in
            let started = session.startLinking(random: &random)
            code = started.code
            return started.actions
        }
        let request = try #require(clients[new]?.linkRequest)
        let typed = try LinkCode(typed: try #require(code).shown.lowercased())
        try pass(to: old) { session, _, _ in try session.add(request.party, tag: request.tag, code: typed) }
        return new
    }

    /// All devices of a person are lost.
    mutating func forget(_ user: UserName) {
        cluster.forget(user)
        clients = clients.filter { $0.key.user != user }
    }

    mutating func remove(_ device: DeviceID, by other: Reader) throws {
        try pass(to: other) { session, _, _ in try session.remove(device) }
        try runUntilIdle()
    }

    // MARK: Events

    /// Passes an event to a client and carries out the actions. The client may be killed before or after them.
    ///
    /// - Returns: Whether the transaction ended.
    @discardableResult
    mutating func pass(
        to reader: Reader, canKill: Bool = false,
        _ event: (inout EncryptedSession, UInt64, inout Random) throws -> [EncryptedSession.Action]
    ) throws -> Bool {
        var client = try #require(clients[reader])
        let actions = try client.change { try event(&$0, now, &random) }
        let isKilled = canKill && dice.below(100) < killedPercent
        let isSaved = !isKilled || dice.below(2) == 0
        if isSaved { client.run(actions) }
        if isKilled { try client.restart() }
        clients[reader] = client
        return isSaved
    }

    mutating func restart(_ reader: Reader) throws {
        try clients[reader]?.restart()
    }

    /// Makes a group whose only member is the person, or changes one.
    mutating func change(
        _ group: Address, by reader: Reader, added: [UserName] = [], removed: [UserName] = []
    ) throws {
        guard let version = cluster.groups[group]?.version else { return cluster.change(group, added: [reader.user]) }
        let change = MemberList.Change(version: version + 1, added: added, removed: removed)
        let signature = try clients[reader]?.session.keys.signature(of: change, in: group) ?? []
        cluster.change(
            group, added: added, removed: removed,
            signature: .init(user: reader.user, device: reader.device, bytes: signature))
    }

    mutating func write(_ text: String, from reader: Reader, to user: UserName) throws {
        try write(text, from: reader, to: Address(user))
    }

    mutating func write(_ text: String, from reader: Reader, to address: Address) throws {
        var id: EncryptedSession.DraftID?
        let isSaved = try pass(to: reader, canKill: true) { session, now, random in
            let composed = try #require(try session.compose(.text(text), to: address, now: now, random: &random))
            id = composed.id
            return composed.actions
        }
        if isSaved, let id { written[DraftName(writer: reader, id: id)] = Written(text: text) }
    }

    /// Lets a client do one random thing; `false` if there is nothing to do.
    @discardableResult
    mutating func step(_ reader: Reader) throws -> Bool {
        let client = try #require(clients[reader])
        guard client.isOnline else {
            clients[reader]?.isOnline = true
            return try pass(to: reader) { session, now, random in session.connected(now: now, random: &random) }
        }
        let hasMail = cluster.inboxes[reader]?.isEmpty == false
        var choices: [(inout Conversation, Reader) throws -> Void] = []
        if !client.requests.isEmpty { choices.append { try $0.answerRequest(of: $1) } }
        if !client.answers.isEmpty { choices.append { try $0.takeAnswer(of: $1) } }
        if hasMail { choices.append { try $0.deliver(to: $1) } }
        if !client.sendable.isEmpty { choices.append { try $0.transmit(from: $1) } }
        if !hasMail, !client.hasDrained { choices.append { try $0.drain($1) } }
        guard !choices.isEmpty else { return false }
        try choices[dice.below(choices.count)](&self, reader)
        return true
    }

    private mutating func drain(_ reader: Reader) throws {
        clients[reader]?.hasDrained = true
        try pass(to: reader, canKill: true) { session, now, random in session.drained(now: now, random: &random) }
    }

    private mutating func deliver(to reader: Reader) throws {
        let item = try #require(cluster.inboxes[reader]?.first)
        let isSaved = try pass(to: reader, canKill: true) { session, now, random in
            switch item {
            case .message(let incoming): session.receive(incoming, now: now, random: &random)
            case .news(let news): session.takeNews(news, now: now, random: &random)
            }
        }
        if isSaved { cluster.acknowledge(reader) }
    }

    private mutating func transmit(from reader: Reader) throws {
        let client = try #require(clients[reader])
        let index = client.sendable[dice.below(client.sendable.count)]
        let next = client.outbound[index]
        let outcome = cluster.accept(next.post, next.number, from: reader, now: now) { _ in
            let roll = dice.below(100)
            return roll < lostPercent ? .lost : roll < lostPercent + changedPercent ? .changed : nil
        }
        switch outcome {
        case .stale(let other):
            clients[reader]?.markStale(index)
            try pass(to: reader, canKill: true) { session, _, _ in session.stale(next.post.id, other: other) }
        case .taken(let readers):
            let name = DraftName(writer: reader, id: next.post.id)
            if written[name]?.readers == nil { written[name]?.readers = readers }
            let isSaved = try pass(to: reader, canKill: true) { session, now, random in
                session.sent(next.post.id, now: now, random: &random)
            }
            if isSaved { clients[reader]?.finishOutbound(next.post.id) }
        }
    }

    private mutating func answerRequest(of reader: Reader) throws {
        let count = try #require(clients[reader]).requests.count
        let request = clients[reader]?.takeRequest(dice.below(count))
        switch request {
        case .fetchKeys(let user, let from):
            // The answer travels for a while. Meanwhile it becomes old.
            clients[reader]?.answers.append((user, cluster.keys(of: user, from: from)))
        case .appendEntry(let entry, let at):
            let answer = cluster.append(entry, at: at, of: reader.user)
            try pass(to: reader, canKill: true) { session, now, random in
                session.chainAnswered(answer, now: now, random: &random)
            }
        case .uploadPrekey(let id, let prekey):
            guard cluster.publish(prekey, of: reader) else { return }
            try pass(to: reader, canKill: true) { session, now, _ in session.prekeyStored(id, now: now) }
        case .answerLink(let device, let tag):
            let new = Reader(user: reader.user, device: device)
            try pass(to: new) { session, _, _ in session.linkAnswered(tag: tag) }
        default: break
        }
    }

    private mutating func takeAnswer(of reader: Reader) throws {
        guard let (user, answer) = clients[reader]?.answers.removeFirst() else { return }
        try pass(to: reader, canKill: true) { session, now, random in
            guard let answer else { return session.keysFailed(of: user, .none, now: now, random: &random) }
            return session.apply(answer, now: now, random: &random)
        }
    }

    /// Lets everybody work until nothing is left to do. Nobody is killed meanwhile.
    mutating func runUntilIdle(hours: Int = 0) throws {
        let killedBefore = killedPercent
        killedPercent = 0
        defer { killedPercent = killedBefore }
        for round in 0..<15 + hours {
            now += round < 15 ? 1000 : 3600 * 1000
            for reader in clients.keys.sorted() {
                try pass(to: reader) { session, now, random in session.wake(now: now, random: &random) }
            }
            try rest()
        }
    }

    /// Lets everybody work until nothing is left to do, without a pause.
    mutating func rest() throws {
        var steps = 0
        while try clients.keys.sorted().reduce(false, { try step($1) || $0 }) {
            steps += 1
            try #require(steps < 10_000, "the clients never come to rest")
        }
    }

    // MARK: Checks

    /// Each text was shown once on each device that had to get it, and nowhere else.
    func checkEverythingWasRead(sourceLocation: SourceLocation = #_sourceLocation) {
        for (name, text) in written where clients[name.writer]?.completedLocally.contains(name.id) != true {
            let readers = text.readers
            #expect(readers != nil, "\(text.text) was never sent", sourceLocation: sourceLocation)
            for (reader, client) in clients where cluster.devices(of: reader.user).contains(reader.device) {
                let count = client.shown.count { $0.content == .text(text.text) }
                let expected = readers?.contains(reader) == true ? 1 : 0
                #expect(
                    count == expected, "\(text.text) of \(name.writer) on \(reader)", sourceLocation: sourceLocation)
            }
        }
    }
}
