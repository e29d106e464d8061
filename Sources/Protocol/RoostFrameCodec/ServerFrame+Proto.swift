import RoostCore
import RoostFrames

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

extension ServerFrame {
    init(_ kind: Roost_V1_ServerFrame.OneOf_Kind) throws(WireError) {
        switch kind {
        case .welcome(let welcome):
            self = .welcome(
                Welcome(
                    user: try address(welcome.user), device: DeviceID(welcome.device), node: welcome.node,
                    window: Int(welcome.window), nodes: welcome.nodes,
                    endingDevices: welcome.endingDevices.map { .init($0) }, hasLargeGroups: welcome.largeGroups,
                    backupAt: WallTime(clamping: welcome.backupAtMs),
                    restoredAt: WallTime(clamping: welcome.restoredAtMs), lostTimes: welcome.lostTimes.map { .init($0) }
                ))
        case .accepted(let accepted):
            self = .accepted(
                id: accepted.id, to: try address(accepted.to), stream: StreamID(accepted.stream),
                number: try WireError.checked(accepted.n))
        case .sent(let sent):
            self = .sent(
                to: try address(sent.to), stream: StreamID(sent.stream), upTo: try WireError.checked(sent.upTo),
                sentAt: try WireError.checked(sent.sentAtMs))
        case .message(let message):
            guard message.n > 0 else { throw .malformed("a message without a number") }
            let header = MessageHeader(
                kind: MessageHeader.Kind(message.kind), isForwarded: message.forwarded,
                about: message.hasAbout ? try MessageReference(message.about) : nil,
                origin: message.hasOrigin ? try origin(message.origin) : nil, lifetimeSeconds: message.lifetimeS)
            self = .message(
                Message(
                    from: try address(message.from),
                    key: StreamKey(device: DeviceID(message.device), stream: StreamID(message.stream)),
                    number: try WireError.checked(message.n),
                    content: MessageContent(header, body: message.body),
                    lostFrom: try WireError.checked(message.lostFrom),
                    sentAt: try WireError.checked(message.sentAtMs)))
        case .receipt(let receipt):
            self = .receipt(try StreamReceipt(receipt))
        case .read(let read):
            self = .read(
                from: try address(read.from), StreamKey(device: DeviceID(read.device), stream: StreamID(read.stream)),
                upTo: try WireError.checked(read.upTo))
        case .state(let state):
            self = .state(
                StreamState(
                    id: state.id, to: try address(state.to), stream: StreamID(state.stream),
                    heldUpTo: try WireError.checked(state.heldUpTo),
                    deliveredUpTo: try WireError.checked(state.deliveredUpTo),
                    readUpTo: try WireError.checked(state.readUpTo)))
        case .error(let error):
            guard let code = UInt8(exactly: error.code.rawValue).flatMap(ErrorCode.init(rawValue:)) else {
                throw .unknownErrorCode(error.code.rawValue)
            }
            // The error for a number out of range repeats that number.
            self = .error(
                ErrorFrame(
                    code, error.text, id: error.id, to: error.to, stream: StreamID(error.stream),
                    number: StreamNumber(unchecked: error.n),
                    expected: StreamNumber(clamping: error.expected), retryAfterMilliseconds: error.retryAfterMs,
                    because: StreamNumber(clamping: error.because),
                    seen: error.hasSeen ? SeenKeys(error.seen) : nil))
        case .pong(let pong):
            self = .pong(nonce: pong.nonce)
        case .drained:
            self = .drained
        case .bye(let bye):
            self = .bye(reason: bye.reason, reconnectAfterMilliseconds: bye.reconnectAfterMs)
        case .presence(let presence):
            self = .presence(user: try address(presence.user), try PresenceState(presence))
        case .groupReceipt(let receipt):
            self = .groupReceipt(group: try address(receipt.group), try GroupProgress(receipt))
        case .typing(let typing):
            self = .typing(
                Typing(
                    from: try address(typing.from), group: typing.group.isEmpty ? nil : try address(typing.group),
                    isRecording: typing.recording, milliseconds: typing.forMs))
        case .request(let request):
            self = .request(
                from: try address(request.from), group: request.group.isEmpty ? nil : try address(request.group))
        }
    }
}

private func address(_ text: String) throws(WireError) -> Address {
    guard let address = Address(text) else { throw .malformed("address") }
    return address
}

private func origin(_ origin: Roost_V1_Origin) throws(WireError) -> MessageOrigin {
    MessageOrigin(
        author: try address(origin.author), to: try address(origin.to),
        key: StreamKey(device: DeviceID(origin.device), stream: StreamID(origin.stream)),
        number: try WireError.checked(origin.n))
}

extension Roost_V1_ServerFrame {
    init(_ frame: ServerFrame) {
        self.init()
        switch frame {
        case .welcome(let welcome):
            var proto = Roost_V1_Welcome()
            proto.user = welcome.user.text
            proto.device = welcome.device.rawValue
            proto.node = welcome.node
            proto.window = UInt32(clamping: welcome.window)
            proto.bodyBytesMax = UInt32(Limits.bodyBytesMax)
            proto.unsentMessagesMax = UInt32(Limits.unsentMessagesMax)
            proto.nodes = welcome.nodes
            proto.endingDevices = welcome.endingDevices.map { Roost_V1_EndingDevice($0) }
            proto.largeGroups = welcome.hasLargeGroups
            proto.backupAtMs = welcome.backupAt.milliseconds
            proto.restoredAtMs = welcome.restoredAt.milliseconds
            proto.lostTimes = welcome.lostTimes.map { Roost_V1_LostTime($0) }
            kind = .welcome(proto)
        case .accepted(let id, let to, let stream, let number):
            var proto = Roost_V1_Accepted()
            proto.id = id
            proto.to = to.text
            proto.stream = stream.rawValue
            proto.n = number.rawValue
            kind = .accepted(proto)
        case .sent(let to, let stream, let upTo, let sentAt):
            var proto = Roost_V1_Sent()
            proto.to = to.text
            proto.stream = stream.rawValue
            proto.upTo = upTo.rawValue
            proto.sentAtMs = sentAt.milliseconds
            kind = .sent(proto)
        case .message(let message):
            var proto = Roost_V1_Message()
            proto.from = message.from.text
            proto.device = message.key.device.rawValue
            proto.stream = message.key.stream.rawValue
            proto.n = message.number.rawValue
            let (header, body) = message.content.parts
            proto.body = Data(body)
            proto.lostFrom = message.lostFrom.rawValue
            proto.sentAtMs = message.sentAt.milliseconds
            proto.kind = Roost_V1_MessageKind(header.kind)
            if let about = header.about { proto.about = Roost_V1_Reference(about) }
            proto.forwarded = header.isForwarded
            proto.lifetimeS = header.lifetimeSeconds
            if let origin = header.origin { proto.origin = Roost_V1_Origin(origin) }
            kind = .message(proto)
        case .receipt(let receipt):
            kind = .receipt(Roost_V1_Receipt(receipt))
        case .read(let from, let key, let upTo):
            var proto = Roost_V1_Read()
            proto.from = from.text
            proto.device = key.device.rawValue
            proto.stream = key.stream.rawValue
            proto.upTo = upTo.rawValue
            kind = .read(proto)
        case .state(let state):
            kind = .state(Roost_V1_StreamState(state))
        case .error(let error):
            kind = .error(Roost_V1_Error(error))
        case .pong(let nonce):
            pong.nonce = nonce
        case .drained:
            kind = .drained(Roost_V1_Drained())
        case .bye(let reason, let reconnectAfterMilliseconds):
            bye.reason = reason
            bye.reconnectAfterMs = reconnectAfterMilliseconds
        case .presence(let user, let state):
            kind = .presence(Roost_V1_Presence(state, of: user))
        case .groupReceipt(let group, let progress):
            kind = .groupReceipt(Roost_V1_GroupReceipt(progress, of: group))
        case .typing(let typing):
            kind = .typing(Roost_V1_TypingNotice(typing))
        case .request(let sender, let group):
            request.from = sender.text
            request.group = group?.text ?? ""
        }
    }
}

extension Account.EndingDevice {
    fileprivate init(_ proto: Roost_V1_EndingDevice) {
        self.init(
            id: DeviceID(proto.device), name: proto.name, seenAt: WallTime(clamping: proto.lastSeenMs),
            endsAt: WallTime(clamping: proto.endsAtMs))
    }
}

extension Roost_V1_EndingDevice {
    fileprivate init(_ device: Account.EndingDevice) {
        self.init()
        self.device = device.id.rawValue
        name = device.name
        lastSeenMs = device.seenAt.milliseconds
        endsAtMs = device.endsAt.milliseconds
    }
}

extension Roost_V1_StreamState {
    fileprivate init(_ state: ServerFrame.StreamState) {
        self.init()
        id = state.id
        to = state.to.text
        stream = state.stream.rawValue
        heldUpTo = state.heldUpTo.rawValue
        deliveredUpTo = state.deliveredUpTo.rawValue
        readUpTo = state.readUpTo.rawValue
    }
}

extension Roost_V1_Error {
    fileprivate init(_ error: ErrorFrame) {
        self.init()
        code = Roost_V1_ErrorCode(rawValue: Int(error.code.rawValue)) ?? .errorUnspecified
        text = error.text
        id = error.id
        to = error.to
        stream = error.stream.rawValue
        n = error.number.rawValue
        expected = error.expected.rawValue
        retryAfterMs = error.retryAfterMilliseconds
        because = error.because.rawValue
        if let seen = error.seen { self.seen = Roost_V1_Seen(seen) }
    }
}

extension LostTime {
    fileprivate init(_ proto: Roost_V1_LostTime) {
        self.init(
            backupAt: WallTime(clamping: proto.backupAtMs), restoredAt: WallTime(clamping: proto.restoredAtMs),
            generation: Int(proto.generation))
    }
}

extension Roost_V1_LostTime {
    fileprivate init(_ time: LostTime) {
        self.init()
        backupAtMs = time.backupAt.milliseconds
        restoredAtMs = time.restoredAt.milliseconds
        generation = UInt32(clamping: time.generation)
    }
}
