import RoostCore
import RoostFrames

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

extension ClientFrame {
    init(_ kind: Roost_V1_ClientFrame.OneOf_Kind) throws(WireError) {
        switch kind {
        case .hello(let hello):
            self = .hello(Hello(token: hello.token, window: Int(hello.window), client: hello.client))
        case .send(let send):
            guard send.body.count <= Limits.bodyBytesMax else {
                throw .bodyTooLarge(
                    bytes: send.body.count, id: send.id, to: send.to, stream: StreamID(send.stream), number: send.n)
            }
            guard StreamID(send.stream) < StreamKey.clientStreamEnd, let number = StreamNumber(exactly: send.n) else {
                throw .badNumber(id: send.id, to: send.to, stream: StreamID(send.stream), number: send.n)
            }
            let header = MessageHeader(
                kind: MessageHeader.Kind(send.kind), isForwarded: send.forwarded,
                about: send.hasAbout ? try MessageReference(send.about) : nil, lifetimeSeconds: send.lifetimeS)
            self = .send(
                Send(
                    id: send.id, to: send.to, stream: StreamID(send.stream), number: number,
                    content: MessageContent(header, body: send.body), isRetry: send.retry,
                    seen: send.hasSeen ? SeenKeys(send.seen) : nil))
        case .ack(let ack):
            self = .ack(
                StreamKey(device: DeviceID(ack.device), stream: StreamID(ack.stream)),
                upTo: try WireError.checked(ack.upTo))
        case .read(let read):
            let key = StreamKey(device: DeviceID(read.device), stream: StreamID(read.stream))
            self = .read(from: read.from, key, upTo: try WireError.checked(read.upTo))
        case .query(let query):
            guard StreamID(query.stream) < StreamKey.clientStreamEnd else {
                throw .badNumber(id: query.id, to: query.to, stream: StreamID(query.stream))
            }
            self = .query(id: query.id, to: query.to, stream: StreamID(query.stream))
        case .ping(let ping):
            self = .ping(nonce: ping.nonce)
        case .watch(let watch):
            self = .watch(watch.users)
        case .receiptsKnown(let known):
            var receipts: [StreamReceipt] = []
            for receipt in known.receipts { receipts.append(try StreamReceipt(receipt)) }
            self = .receiptsKnown(receipts)
        case .typing(let typing):
            self = .typing(to: typing.to, isRecording: typing.recording)
        }
    }
}

extension Roost_V1_ClientFrame {
    init(_ frame: ClientFrame) {
        self.init()
        switch frame {
        case .hello(let hello):
            self.hello.token = hello.token
            self.hello.window = UInt32(clamping: hello.window)
            self.hello.client = hello.client
        case .send(let send):
            var proto = Roost_V1_Send()
            proto.id = send.id
            proto.to = send.to
            proto.stream = send.stream.rawValue
            proto.n = send.number.rawValue
            let (header, body) = send.content.parts
            proto.body = Data(body)
            proto.retry = send.isRetry
            proto.kind = Roost_V1_MessageKind(header.kind)
            if let about = header.about { proto.about = Roost_V1_Reference(about) }
            proto.forwarded = header.isForwarded
            proto.lifetimeS = header.lifetimeSeconds
            if let seen = send.seen { proto.seen = Roost_V1_Seen(seen) }
            kind = .send(proto)
        case .ack(let key, let upTo):
            var proto = Roost_V1_Ack()
            proto.device = key.device.rawValue
            proto.stream = key.stream.rawValue
            proto.upTo = upTo.rawValue
            kind = .ack(proto)
        case .read(let from, let key, let upTo):
            var proto = Roost_V1_Read()
            proto.from = from
            proto.device = key.device.rawValue
            proto.stream = key.stream.rawValue
            proto.upTo = upTo.rawValue
            kind = .read(proto)
        case .query(let id, let to, let stream):
            query.id = id
            query.to = to
            query.stream = stream.rawValue
        case .ping(let nonce):
            ping.nonce = nonce
        case .watch(let users):
            watch.users = users
        case .receiptsKnown(let receipts):
            receiptsKnown.receipts = receipts.map { Roost_V1_Receipt($0) }
        case .typing(let to, let isRecording):
            typing.to = to
            typing.recording = isRecording
        }
    }
}

extension SeenKeys {
    init(_ proto: Roost_V1_Seen) {
        self.init(own: proto.own, other: proto.other)
    }
}

extension Roost_V1_Seen {
    init(_ seen: SeenKeys) {
        self.init()
        own = seen.own
        other = seen.other
    }
}
