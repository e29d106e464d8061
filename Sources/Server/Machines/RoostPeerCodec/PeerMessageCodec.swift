import RoostConsensus
import RoostCore
import RoostMessages

/// Encodes and decodes the messages between nodes.
///
/// A message is a kind byte and the kind's fields in declaration order, in the format of `ByteWriter`. Kinds are
/// never reused. The transport adds the surrounding frame, a length of four bytes. The format is hand-written and not
/// protobuf because each chat message causes some fifteen of these: encoding one allocates nothing.
public enum PeerMessageCodec {
    enum Kind: UInt8 {
        case subscribeAgain = 1
        case identityBegun = 2
        case identityHeard = 3
        /// Stands before a request.
        case pinned = 4
        case list = 5
        case replicate = 16
        case ask = 17
        case subscribe = 18
        case unsubscribe = 19
        case forget = 20
        case acknowledge = 21
        case receipt = 22
        case fetch = 23
        case readRegister = 24
        case prepareRegister = 25
        case acceptRegister = 26
        case pull = 27
        case compare = 28
        case confirm = 29
        case presence = 40
        case receiptsKnown = 50
        case askUnread = 51
        case erase = 52
        case listAccounts = 53
        case restore = 54
        case exportAccount = 55
        case askReaders = 34
        case collect = 30
        case finish = 31
        case fanOut = 32
        case replicateToGroup = 33
        case accountCheck = 60
        case askRequests = 61
        case closeGap = 62
        case pullChanges = 63
        case replicated = 64
        case refused = 65
        case stale = 66
        case facts = 67
        case subscribed = 68
        case superseded = 69
        case deviceRemoved = 70
        case push = 71
        case announce = 72
        case receiptFor = 73
        case fetched = 74
        case registerRead = 75
        case registerPromised = 76
        case registerAccepted = 77
        case registerConflict = 78
        case page = 79
        case compared = 80
        case confirmed = 81
        case pageWithBundles = 82
        case accounts = 83
        case elsewhere = 84
        case devicesChanged = 150
        case settingsChanged = 151
        case unread = 152
        case readers = 153
        case erased = 154
        case seen = 155
        case accountsChecked = 160
        case requests = 161
        case requested = 162
        case replicatedNewStream = 170
        case keysChanged = 180
        case accountDisabled = 120
        case tokenChanged = 121
        case collected = 94
        case behind = 95
        case finished = 96
        case fanOutStored = 97
        case collectedWithHashes = 98
    }

    /// The longest value of a register: an account with its devices.
    static let registerBytesMax = RegisterState.valueBytesMax
    /// The most entries in one list: a frame has no room for more.
    package static let listMax = Limits.peerFrameBytesMax / 8

    /// Appends the encoded `message`.
    public static func write(_ message: PeerMessage, to writer: inout ByteWriter) {
        switch message {
        case .subscribeAgain:
            writer.write(Kind.subscribeAgain.rawValue)
        case .request(let request):
            if request.isPinned { writer.write(Kind.pinned) }
            write(request, to: &writer)
        case .reply(let reply):
            write(reply, to: &writer)
        case .presence(let message):
            write(message, to: &writer)
        case .identity(let message):
            write(message, to: &writer)
        case .fanOut(let fanOut):
            writer.write(Kind.fanOut)
            write(fanOut, to: &writer)
        case .list(let list):
            writer.write(Kind.list)
            writer.writeList(list.messages) { write($1, to: &$0) }
        }
    }

    /// Decodes one message. Anything but exactly one message is refused.
    public static func read(_ bytes: [UInt8], in range: Range<Int>) throws(ByteReaderError) -> PeerMessage {
        var reader = ByteReader(bytes, in: range)
        let message: PeerMessage = try read(from: &reader, isInList: false)
        try reader.finish()
        return message
    }

    private static func read(from reader: inout ByteReader, isInList: Bool) throws(ByteReaderError) -> PeerMessage {
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "peer message kind") }
        let message: PeerMessage
        if kind == .subscribeAgain {
            message = .subscribeAgain
        } else if kind == .presence {
            message = .presence(try readPresence(from: &reader))
        } else if kind == .identityBegun || kind == .identityHeard {
            message = .identity(try readIdentity(kind, from: &reader))
        } else if kind == .pinned {
            guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "request kind") }
            message = .request(try readRequest(kind, from: &reader).pinned())
        } else if kind == .list, !isInList {
            let messages = try reader.readList(limit: PeerList.countMax) { reader throws(ByteReaderError) in
                try read(from: &reader, isInList: true)
            }
            message = .list(PeerList(messages))
        } else if kind == .fanOut {
            message = .fanOut(try readFanOut(from: &reader))
        } else if kind.rawValue < Kind.replicated.rawValue {
            message = .request(try readRequest(kind, from: &reader))
        } else {
            message = .reply(try readReply(kind, from: &reader))
        }
        guard !isInList || message.fitsList else { throw .invalidValue(field: "message in a list") }
        return message
    }
}

extension ByteWriter {
    mutating func write(_ kind: PeerMessageCodec.Kind) {
        write(kind.rawValue)
    }

    mutating func write(_ slot: Slot) {
        writeFixed(slot.index)
    }

    package mutating func writeList<Element>(_ list: [Element], _ write: (inout ByteWriter, Element) -> Void) {
        writeCount(list.count)
        for element in list { write(&self, element) }
    }
}

extension ByteReader {
    /// Reads a count of at most `limit`, and that many entries.
    package mutating func readList<Element>(
        limit: Int = PeerMessageCodec.listMax, _ element: (inout ByteReader) throws(ByteReaderError) -> Element
    ) throws(ByteReaderError) -> [Element] {
        let count = try readCount(limit: limit)
        var result: [Element] = []
        // Do not trust the count: memory is reserved as entries arrive.
        result.reserveCapacity(min(count, 256))
        for _ in 0..<count { result.append(try element(&self)) }
        return result
    }

    /// Reads an address; an empty text stands for none.
    mutating func readOptionalAddress(field: String = "user name") throws(ByteReaderError) -> Address? {
        let text: String = try readText(limit: Address.lengthMax)
        guard !text.isEmpty else { return nil }
        guard let address = Address(text) else { throw .invalidValue(field: field) }
        return address
    }
}
