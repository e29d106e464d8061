import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrames

extension RoostClient {
    /// Makes a new connection at once. Call it when the app becomes active or the network has changed.
    public func reconnect() {
        guard store != nil, login.credentials != nil else { return }
        backgroundStep { _ in machine?.disconnected(.broken(reason: "reconnecting"), now: now) }
        connect()
    }

    func connect(after delay: TimeSpan? = nil) {
        dropLink()
        guard let token = login.credentials?.token else { return }
        if delay == nil { connection = .connecting } else { network.chooseAnotherNode() }
        network.task = Task {
            if let delay, await !RoostClient.sleep(delay) { return }
            do {
                let link = try await Link.open(network.nodes[0], token: token)
                if Task.isCancelled { link.abort() } else { await run(link) }
            } catch {
                if !Task.isCancelled { ended(SocketEnd(error)) }
            }
        }
    }

    func disconnect(reason: String) {
        dropLink()
        filesStopped()
        machine = nil
        connection = .stopped(reason: reason)
    }

    private func dropLink() {
        // The task of an open link ends with the link.
        if let link = network.link { link.close() } else { network.task?.cancel() }
        network.link = nil
        network.task = nil
        network.catchingUp?.cancel()
        network.watch.disconnected()
    }

    private func run(_ link: Link) async {
        network.link = link
        backgroundStep { _ in machine?.connected(now: now) }
        for await _ in link.signals {
            let input = link.take()
            if network.link === link, !input.frames.isEmpty {
                backgroundStep { step in
                    try Restores(step.history).receive(input.frames, &machine)
                    for frame in input.frames where !AccountWatch.isHint(frame) { machine?.received(frame, now: now) }
                }
                if input.frames.contains(.drained) { checkReaders() }
            }
            if network.link === link { AccountWatch.receive(input.frames, by: self) }
            if network.link === link, let end = input.end { ended(end) }
        }
    }

    private func ended(_ end: SocketEnd) {
        network.closeCode = end.code
        switch end {
        case .closed(_, ""): connection = .offline(reason: "the node closed the connection")
        case .closed(_, let reason), .broken(let reason): connection = .offline(reason: reason)
        }
        backgroundStep { _ in machine?.disconnected(end, now: now) }
    }

    // MARK: Effects

    func perform(_ effects: [DeviceStep.Effect]) {
        network.link?.send(effects.compactMap { if case .write(let frame) = $0 { frame } else { nil } })
        start(effects.compactMap { if case .request(let request) = $0 { request } else { nil } })
        for effect in effects where machine != nil {
            switch effect {
            case .write, .request, .accepted: break
            case .abort: network.link?.abort()
            case .reconnect(let delay): connect(after: delay)
            case .stop(let reason): stop(reason)
            case .online(let node):
                connection = .catchingUp(node: node)
                filesConnected()
                // The nodes may have lost files meanwhile.
                backupSchedule.changes = nil
            case .nodes(let listed): backgroundStep { try network.learn(listed, in: $0.history) }
            case .drained:
                if case .catchingUp(let node) = connection { connection = .online(node: node) }
                backgroundStep { try AccountWatch.markOrphans(in: $0.history, of: self) }
                catchUp()
                Moderation.wake(self)
            case .presence(let user, let state):
                if !user.isGroup { emit(.presence(user: user.text, Presence(state))) }
            case .typing(let typing):
                emit(
                    .typing(
                        user: typing.from.text, conversation: (typing.group ?? typing.from).text,
                        isRecording: typing.isRecording, until: Date() + Double(typing.milliseconds) / 1000))
            case .messageRequest(let sender, let group): emit(.request(from: sender.text, group: group?.text))
            case .note(let error):
                // Other errors close the connection, or concern no message.
                if !error.to.isEmpty { reportDelay(error.text) }
            }
        }
    }

    private func stop(_ reason: ClientSession.StopReason) {
        switch reason {
        case .closed: break
        case .replaced: disconnect(reason: "a copy of this device has connected: use a directory in one place only")
        case .faulty(let text): disconnect(reason: "the node reports an error of this app (\(text)): update it")
        case .loggedOut where network.closeCode == .accountDisabled:
            disconnect(reason: "this account is disabled: ask the operators")
        case .loggedOut(let text): loseLogin(reason: text, keepsKeys: network.closeCode != .deviceRemoved)
        }
    }

    func catchUp() {
        network.catchingUp?.cancel()
        guard network.link != nil else { return }
        network.catchingUp = Task { await CatchUp.run(self) }
    }
}

extension SocketEnd {
    /// The end of a connection that could not be opened. A proxy's refusal has none of these codes.
    fileprivate init(_ error: any Error) {
        switch error {
        case ClientError.refused(_, _, "UNAUTHENTICATED", let text):
            self = .closed(code: CloseCode.unauthenticated.rawValue, reason: text)
        case ClientError.refused(_, _, "ACCOUNT_DISABLED", let text):
            self = .closed(code: CloseCode.accountDisabled.rawValue, reason: text)
        default: self = .broken(reason: "\(error)")
        }
    }
}

extension RoostClient.Presence {
    fileprivate init(_ state: PresenceState) {
        switch state {
        case .unknown: self = .unknown
        case .online: self = .online
        case .offline(let time): self = .offline(lastSeen: time == 0 ? nil : Date(milliseconds: Int64(remote: time)))
        }
    }
}
