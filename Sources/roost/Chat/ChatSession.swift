import Foundation
import NIOCore
import NIOPosix
import RoostConnection
import RoostCore
import RoostDevice
import RoostSession

/// Runs a ``ClientSession``: one task takes events in order and carries out the machine's actions.
final class ChatSession {
    private(set) var nodes: [NodeAddress]
    let store: ChatStore
    private let view: any ChatView
    private let continuation: AsyncStream<ChatEvent>.Continuation
    private let lingerSeconds: Int
    private var machine: ClientSession
    private(set) var peer: Address?
    /// Whom to talk to at the start.
    private let peerName: String?
    private var link: ChatLink?
    let files: ChatFiles
    private var onScreen = PeerOnScreen()
    private(set) var nodeIndex = 0
    private var connection = "connecting"
    private var changed: [Int] = []
    var isSaveDue = false
    private var timer: Task<Void, Never>?
    private var timerDeadline = Instant.distantFuture
    private var leaveAt: Instant?
    private var isEnding = false
    private var isLeaving = false
    private var failure: ChatFailure?
    /// This device's last message in each group, as `GET /v1/messages` names it.
    private var ownPlaces: [Address: String] = [:]
    /// The progress of the members of the current group, as last reported.
    private var progress: GroupProgress?
    /// HTTP requests that have no answer yet.
    private var asked = 0

    /// Longest wait for unsent messages after the end of the input.
    private static let flushSecondsMax = 30

    init(
        nodes: [NodeAddress], store: ChatStore, view: any ChatView, peerName: String?, lingerSeconds: Int,
        continuation: AsyncStream<ChatEvent>.Continuation
    ) {
        self.nodes = nodes
        self.store = store
        self.view = view
        self.peerName = peerName
        self.lingerSeconds = lingerSeconds
        self.continuation = continuation
        var system = SystemRandomNumberGenerator()
        machine = ClientSession(state: store.content.session, seed: system.next(), client: "roost-chat")
        files = ChatFiles(
            store.content.exchange ?? FileExchange(user: store.content.credentials?.user ?? ""), events: continuation)
    }

    func run(_ events: AsyncStream<ChatEvent>) async throws {
        dropEnded()
        view.show(store.content.lines, changed: [], status: status)
        var first: [ClientSession.Action] = []
        if let peerName {
            guard let address = address(named: peerName) else {
                throw ChatFailure("“\(peerName)” is neither a user name nor one of your groups")
            }
            talk(to: address, into: &first)
        }
        try perform(first)
        connect()
        ask { await $0.groupNames() }
        ask { await $0.unread() }
        for await event in events {
            var actions: [ClientSession.Action] = []
            dropEnded()
            try handle(event, into: &actions)
            try perform(actions)
            if case .wake = event { timerDeadline = .distantFuture }
            setTimer()
            view.show(store.content.lines, changed: changed, status: status)
            changed = []
            if isEnding, try leave() { break }
        }
        timer?.cancel()
        if let failure { throw failure }
    }

    /// Saves everything and closes the connection. Returns whether the connection is closed: its end comes as an event.
    private func leave() throws -> Bool {
        if !isLeaving {
            isLeaving = true
            var actions: [ClientSession.Action] = []
            machine.stop(into: &actions)
            files.stop()
            isSaveDue = true
            try saveIfDue()
            link?.close()
        }
        return link == nil
    }

    private var status: ChatStatus {
        ChatStatus(
            user: user, peer: peer.map { name(of: $0) }, connection: connection,
            unsent: machine.unsentCount, standing: onScreen.text(now: monotonicNow()), transfer: files.progress)
    }

    // MARK: Events

    private func handle(_ event: ChatEvent, into actions: inout [ClientSession.Action]) throws {
        let now = monotonicNow()
        if isLeaving {
            if case .ended = event { link = nil }
            return
        }
        switch event {
        case .line(let line): enter(line, now: now, into: &actions)
        case .keys(let keys):
            for input in view.handle(keys) {
                switch input {
                case .line(let line): enter(line, now: now, into: &actions)
                case .end: isEnding = true
                case .typing:
                    if let peer { machine.type(to: peer, now: now, into: &actions) }
                }
            }
        case .inputEnded:
            leaveAt = now + .seconds(UInt64(max(0, lingerSeconds)))
        case .resized: break
        case .quit: isEnding = true
        case .opened(let link):
            self.link = link
            machine.connected(now: now, into: &actions)
        case .frames(let frames):
            for frame in frames { machine.received(frame, now: now, into: &actions) }
            machine.readCycleEnded(into: &actions)
        case .ended(let end):
            link = nil
            connection = "not connected (\(end.words))"
            onScreen = PeerOnScreen()
            machine.disconnected(end, now: now, into: &actions)
        case .answered(let news):
            asked -= 1
            handle(news, into: &actions)
        case .transfer(let event):
            handle(files.handle(event), into: &actions)
            guard !event.isProgress else { break }
            isSaveDue = true
            // The message that names a file needs time to be sent.
            if let end = leaveAt { leaveAt = max(end, now) }
        case .connect: connect()
        case .wake: machine.wake(now: now, into: &actions)
        }
        if let leaveAt, now >= leaveAt, !files.isRunning {
            let isOverdue = now >= leaveAt + .seconds(UInt64(ChatSession.flushSecondsMax))
            if machine.unsentCount == 0 && asked == 0 && !files.isWaiting || isOverdue { isEnding = true }
            if isOverdue, machine.unsentCount > 0 {
                failure = ChatFailure(
                    "\(machine.unsentCount) messages are unsent: start the chat again to send them")
            }
        }
    }

    private func enter(_ line: String, now: Instant, into actions: inout [ClientSession.Action]) {
        guard line.contains(where: { $0 != " " }) else { return }
        if line.hasPrefix("/") {
            do throws(ChatCommands.Misunderstood) {
                return perform(try ChatCommands.command(in: line), now: now, into: &actions)
            } catch {
                return note(error.text)
            }
        }
        guard let peer else { return note("choose a recipient first: /to NAME") }
        send(Array(line.utf8), to: peer, shown: line, into: &actions)
    }

    /// Sends a message and shows its text. `file` is the number of the file that it names. Without a text, the message
    /// is one between devices, which does not disappear before the other device is there.
    private func send(
        _ body: [UInt8], to address: Address, shown text: String?, file: Int? = nil,
        into actions: inout [ClientSession.Action]
    ) {
        let lifetime = text == nil ? 0 : lifetime(of: address)
        guard
            let id = machine.compose(
                to: address, kind: text == nil ? .control : .plain, body: body, lifetimeSeconds: lifetime,
                now: monotonicNow(), into: &actions)
        else {
            return note("message too long: the limit is \(Limits.bodyBytesMax) bytes")
        }
        guard let text else { return }
        add(
            ChatLine(
                kind: .own(id: id, tick: .waiting), peer: name(of: address), text: text, time: Date(),
                endsAt: lifetime > 0 ? Date() + TimeInterval(lifetime) : nil, file: file))
    }

    private func perform(
        _ command: ChatCommands.Command, now: Instant, into actions: inout [ClientSession.Action]
    ) {
        switch command {
        case .quit: isEnding = true
        case .help: ChatCommands.help.forEach(note)
        case .status: note(status.text)
        case .talk(let name):
            guard let address = address(named: name) else { return noteUnknown(name) }
            talk(to: address, into: &actions)
            note("talking to \(self.name(of: address))")
        case .typing(let isRecording):
            guard let peer else { return note("choose a recipient first: /to NAME") }
            machine.type(to: peer, isRecording: isRecording, now: now, into: &actions)
        case .disappear(let seconds):
            guard let peer else { return note("choose a conversation first: /to NAME") }
            _ = machine.compose(
                to: peer, kind: .lifetimeChange, body: [], lifetimeSeconds: seconds, now: now, into: &actions)
            setLifetime(seconds, of: peer)
            note(
                seconds == 0
                    ? "new messages to \(name(of: peer)) no longer disappear"
                    : "new messages to \(name(of: peer)) disappear after \(Lifetime.text(seconds))")
        case .erase:
            guard let peer, peer.kind == .user else { return note("choose a person first: /to NAME") }
            ask { await $0.erase(peer) }
        case .groups: ask { await $0.groups() }
        case .group(let name, let people): ask { await $0.makeGroup(name, of: people) }
        case .join(let group, let secret): ask { await $0.join(group, secret) }
        case .contacts: ask { await $0.contacts() }
        case .contact(let name): ask { await $0.put(name, on: "contacts", "is now a contact") }
        case .block(let name): ask { await $0.put(name, on: "blocks", "is blocked") }
        case .requests: ask { await $0.requests() }
        case .accept(let name), .decline(let name):
            guard let other = address(named: name) else { return noteUnknown(name) }
            if case .accept = command {
                ask { await $0.accept(other) }
            } else {
                ask { await $0.decline(other) }
            }
        case .privacy(let door, let audience): ask { await $0.privacy(door, audience) }
        case .send, .save, .picture, .pause, .resume, .cancel: perform(onFiles: command, into: &actions)
        case .members, .leave, .link, .who, .add, .remove: perform(inGroup: command)
        }
    }

    private func perform(inGroup command: ChatCommands.Command) {
        guard let group = peer, group.isGroup else { return note("choose a group first: /to NAME") }
        switch command {
        case .members: ask { await $0.show(group) }
        case .leave: ask { [user] in await $0.remove(user, from: group) }
        case .link: ask { await $0.makeLink(into: group) }
        case .who:
            guard let place = ownPlaces[group] else { return note("none of your messages is in this group yet") }
            ask { await $0.showReaders(ofMessage: place) }
        case .add(let people): ask { await $0.add(people, to: group) }
        case .remove(let name): ask { await $0.remove(name, from: group) }
        default: break
        }
    }

    /// Sends a request to a node over HTTP. The answer comes as an event.
    func ask(_ request: @escaping @Sendable (ChatRequests) async -> [ChatNews]) {
        guard let credentials = store.content.credentials else { return }
        let requests = ChatRequests(nodes: nodes, credentials: credentials)
        let continuation = continuation
        asked += 1
        Task { continuation.yield(.answered(await request(requests))) }
    }

    func handle(_ news: [ChatNews], into actions: inout [ClientSession.Action]) {
        for news in news {
            switch news {
            case .note(let text): note(text)
            case .talk(let address): talk(to: address, into: &actions)
            case .erased(let other):
                _ = machine.compose(to: other, kind: .erasure, body: [], now: monotonicNow(), into: &actions)
                dropLines(with: other)
                note("the conversation with \(other) is deleted")
            case .send(let body, let address, let file):
                send(body.bytes ?? [], to: address, shown: file == nil ? nil : body.text, file: file, into: &actions)
            case .findReaders(let message): ask { await $0.readers(ofMessage: message) }
            case .readers(let names, let message): found(names, ofMessage: message, into: &actions)
            case .groups(let names):
                for (address, name) in names { call(address, ChatLine.harmless(Array(name.utf8))) }
            }
        }
    }

    // MARK: Lifetimes

    func lifetime(of conversation: Address) -> UInt32 { store.content.lifetimes?[conversation.text] ?? 0 }

    private func setLifetime(_ seconds: UInt32, of conversation: Address) {
        store.content.lifetimes = (store.content.lifetimes ?? [:]).merging([conversation.text: seconds]) { $1 }
        isSaveDue = true
    }

    /// Deletes all lines of the conversation with a user.
    private func dropLines(with other: Address) {
        dropLines { $0.peer == other.text }
    }

    private func dropLines(where isOver: (ChatLine) -> Bool) {
        files.forget(store.content.lines.filter(isOver))
        store.content.lines.removeAll(where: isOver)
        changed = []
        isSaveDue = true
    }

    /// Deletes the lines whose lifetime has passed.
    private func dropEnded() {
        let now = Date()
        guard store.content.lines.contains(where: { $0.endsAt.map { $0 <= now } ?? false }) else { return }
        dropLines { $0.endsAt.map { $0 <= now } ?? false }
    }

    // MARK: Names

    private var user: String { store.content.credentials?.user ?? "" }

    /// A group's name, or the address if it is not a group or has no known name.
    private func name(of address: Address) -> String { store.content.groups?[address.text] ?? address.text }

    private func call(_ group: Address, _ name: String) {
        store.content.groups = (store.content.groups ?? [:]).merging([group.text: name]) { $1 }
        isSaveDue = true
    }

    /// Names of groups win over user names.
    private func address(named name: String) -> Address? {
        let group = store.content.groups?.sorted { $0.key < $1.key }.first { $0.value == name }?.key
        guard let address = Address(group ?? name), address.kind == .user || address.kind == .group else { return nil }
        return address
    }

    private func talk(to name: Address, into actions: inout [ClientSession.Action]) {
        peer = name
        onScreen = PeerOnScreen()
        progress = nil
        machine.watch([name], into: &actions)
    }

    // MARK: Actions

    /// Carries out actions in order. A save is deferred until the next write: nothing is sent before it is stored.
    private func perform(_ actions: [ClientSession.Action]) throws {
        var frames: [ClientFrame] = []
        var shown: [ClientSession.ReceivedMessage] = []
        var later: [ClientSession.Action] = []
        for action in actions {
            switch action {
            case .save: isSaveDue = true
            case .write(let frame):
                try saveIfDue()
                frames.append(frame)
            case .show(let message):
                shown.append(message)
                // A line that the user enters next must not go to somebody whose message is not on the screen.
                if peer == nil, !message.key.isCopy, !message.isBetweenDevices {
                    talk(to: message.from, into: &later)
                }
                if message.from == peer { onScreen.spoke() }
                show(message, into: &later)
            case .tick(let id, let tick):
                raise(id, to: tick)
                if tick == .sent, let peer, let progress { raise(progress, in: peer) }
            case .time(let id, let milliseconds): setTime(of: id, milliseconds)
            case .readElsewhere: break
            case .nodes(let reported): nodes.learn(reported)
            case .receiptElsewhere(let receipt): raise(receipt)
            case .refused(let id, let code, let text): refuse(id, "\(text) (\(code))")
            case .note(let error): note("the node reports: \(error.text) (\(error.code)); retrying")
            case .online(let node):
                connection = "connected to \(node)"
                if let transfers { handle(files.connected(transfers), into: &later) }
            case .presence(let user, let state): if user == peer { onScreen.state = state }
            case .groupReceipt(let group, let progress):
                if group == peer { raise(progress, in: group) }
            case .typing(let typing):
                if typing.group ?? typing.from == peer { onScreen.types(typing, now: monotonicNow()) }
            case .request(let sender, nil): note("\(sender) wants to write to you: /requests")
            case .request(let sender, _): note("\(sender) invites you to a group: /requests")
            case .drained: break
            case .abort: link?.abort()
            case .reconnect(let wait): connect(after: wait)
            case .stop(let reason): stop(reason)
            }
        }
        try saveIfDue()
        link?.send(frames)
        guard !shown.isEmpty || !later.isEmpty else { return }
        // The messages are stored and on the screen, so they count as read.
        var reads = later
        for message in shown { machine.markRead(from: message.from, message.key, upTo: message.number, into: &reads) }
        try perform(reads.withLastReads)
    }

    private func show(_ message: ClientSession.ReceivedMessage, into actions: inout [ClientSession.Action]) {
        let (header, body) = message.content.parts
        if header.kind == .groupEvent, let name = GroupEventText.name(in: Array(body)) {
            call(message.from, ChatLine.harmless(Array(name.utf8)))
        }
        let origin = header.origin
        if header.kind == .lifetimeChange {
            setLifetime(header.lifetimeSeconds, of: message.key.isCopy ? origin?.to ?? message.from : message.from)
        }
        if header.kind == .erasure { dropLines(with: message.key.isCopy ? origin?.to ?? message.from : message.from) }
        // This device's own messages are already on the screen.
        if message.from.isGroup, let origin, header.kind != .groupEvent,
            origin.author.text == user, origin.key.device == store.content.credentials?.device
        {
            let content = MessageBody(Array(body))
            let place = "\(message.from):\(message.key.device):\(message.key.stream):\(message.number)"
            ownPlaces[message.from] = place
            self.place(message.number, text: content.text, in: message.from)
            return placed(content, at: place, into: &actions)
        }
        var line = ChatLine(message, groups: store.content.groups ?? [:], self: Address(user))
        let payload = [.plain, .control].contains(header.kind) ? MessageBody(Array(body)).payload : nil
        if header.kind == .control, payload?.isBetweenDevices != true { return }
        guard let payload else { return add(line) }
        line.file = received(payload, by: origin?.author ?? message.from, isCopy: message.key.isCopy, into: &actions)
        if !payload.isBetweenDevices { add(line) }
    }

    private func saveIfDue() throws {
        guard isSaveDue else { return }
        store.content.session = machine.state
        store.content.exchange = files.exchange
        try store.save()
        isSaveDue = false
    }

    private func stop(_ reason: ClientSession.StopReason) {
        switch reason {
        case .closed: break
        case .loggedOut(let text):
            store.content.credentials = nil
            failure = ChatFailure("this device was logged out (\(text)): start the chat again to log in")
        case .replaced: failure = ChatFailure("this device opened another connection, which replaces this one")
        case .faulty(let text): failure = ChatFailure("the node reports a protocol error by this client: \(text)")
        }
        isEnding = true
    }

    private func add(_ line: ChatLine) {
        let excess = store.content.lines.count + 1 - ChatStore.linesMax
        if excess > 0 {
            store.content.lines.removeFirst(excess)
            changed = changed.compactMap { $0 >= excess ? $0 - excess : nil }
        }
        store.content.lines.append(line)
        changed.append(store.content.lines.count - 1)
    }

    private func noteUnknown(_ name: String) {
        note("\(name) is neither a user name nor one of your groups")
    }

    func note(_ text: String) {
        add(ChatLine(kind: .note, peer: "", text: text, time: Date()))
    }

    private func raise(_ id: ClientSession.MessageID, to tick: ClientSession.Tick) {
        guard let index = index(of: id) else { return }
        store.content.lines[index].kind = .own(id: id, tick: tick)
        if changed.last != index { changed.append(index) }
    }

    /// Raises the ticks of messages that another device of this user sent.
    private func raise(_ receipt: StreamReceipt) {
        for index in store.content.lines.indices where store.content.lines[index].peer == receipt.reader.text {
            guard case .elsewhere(var sent?) = store.content.lines[index].kind, sent.device == receipt.key.device,
                sent.stream == receipt.key.stream, sent.number <= receipt.deliveredUpTo
            else { continue }
            let tick = sent.number <= receipt.readUpTo ? ClientSession.Tick.read : .delivered
            guard tick > sent.tick else { continue }
            sent.tick = tick
            store.content.lines[index].kind = .elsewhere(sent)
            changed.append(index)
        }
    }

    /// A message of this device now has a number in the group's order. Messages return in the order in which they were
    /// sent, so it belongs to the first line with this text that has no number.
    private func place(_ number: StreamNumber, text: String, in group: Address) {
        let index = store.content.lines.firstIndex { line in
            guard case .own = line.kind else { return false }
            return line.peer == name(of: group) && line.place == nil && line.text == text
        }
        guard let index else { return }
        store.content.lines[index].place = number
        isSaveDue = true
        if group == peer, let progress { raise(progress, in: group) }
    }

    /// Members have received or read more. A message is delivered when all members have it, read when all have read it.
    private func raise(_ progress: GroupProgress, in group: Address) {
        self.progress = progress
        for index in store.content.lines.indices where store.content.lines[index].peer == name(of: group) {
            let line = store.content.lines[index]
            guard case .own(let id, let tick) = line.kind, let place = line.place, tick >= .sent else { continue }
            let isRead = progress.readCount(of: place) == progress.members
            let isDelivered = progress.deliveredCount(of: place) == progress.members
            let raised = isRead ? ClientSession.Tick.read : isDelivered ? .delivered : tick
            if raised > tick { raise(id, to: raised) }
        }
    }

    private func refuse(_ id: ClientSession.MessageID, _ reason: String) {
        guard let index = index(of: id) else { return }
        store.content.lines[index].kind = .refused(reason: reason)
        if changed.last != index { changed.append(index) }
    }

    /// Shows a message with the time that its readers see: this machine's clock may be wrong.
    private func setTime(of id: ClientSession.MessageID, _ milliseconds: UInt64) {
        guard let index = index(of: id) else { return }
        store.content.lines[index].time = Date(timeIntervalSince1970: Double(milliseconds) / 1000)
        if changed.last != index { changed.append(index) }
    }

    private func index(of id: ClientSession.MessageID) -> Int? {
        store.content.lines.lastIndex {
            if case .own(id, _) = $0.kind { true } else { false }
        }
    }

    // MARK: Connection and time

    private func connect(after wait: TimeSpan) {
        // A random other node, so that the clients of a dead node spread over all that are left.
        if nodes.count > 1 { nodeIndex = (nodeIndex + Int.random(in: 1..<nodes.count)) % nodes.count }
        let continuation = continuation
        Task {
            do {
                try await Task.sleep(nanoseconds: wait.nanoseconds)
            } catch {
                return
            }
            continuation.yield(.connect)
        }
    }

    private func connect() {
        let options = ClientSocket.Options(address: nodes[nodeIndex], token: store.content.credentials?.token)
        let continuation = continuation
        ClientSocket.connect(options, on: MultiThreadedEventLoopGroup.singleton.next()) { socket in
            continuation.yield(.opened(ChatLink(socket)))
            return ChatReceiver(continuation)
        }
        .whenFailure { error in
            switch error {
            case ClientError.refused(_, 401, _, let text):
                continuation.yield(.ended(.closed(code: CloseCode.unauthenticated.rawValue, reason: text)))
            default: continuation.yield(.ended(.broken(reason: "\(error)")))
            }
        }
    }

    private func setTimer() {
        var deadline = min(machine.nextDeadline, onScreen.nextDeadline(now: monotonicNow()))
        if let end = store.content.lines.lazy.compactMap(\.endsAt).min() {
            deadline = min(deadline, monotonicNow() + .milliseconds(UInt64(max(0.1, end.timeIntervalSinceNow) * 1000)))
        }
        if let leaveAt {
            let isWaiting = monotonicNow() >= leaveAt
            deadline = min(deadline, isWaiting ? leaveAt + .seconds(UInt64(ChatSession.flushSecondsMax)) : leaveAt)
        }
        guard deadline != timerDeadline else { return }
        timerDeadline = deadline
        timer?.cancel()
        guard deadline != .distantFuture else { return }
        let wait = deadline.since(monotonicNow())
        let continuation = continuation
        timer = Task {
            do {
                try await Task.sleep(nanoseconds: wait.nanoseconds)
            } catch {
                return
            }
            continuation.yield(.wake)
        }
    }
}
