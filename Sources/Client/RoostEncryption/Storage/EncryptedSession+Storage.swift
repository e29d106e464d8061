import RoostCore

extension MessageID: StoredValue, Comparable {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self = try ByteReader.require(MessageID(try reader.readRaw(MessageID.byteCount)), "message id")
    }

    func write(to writer: inout ByteWriter) {
        writer.writeRaw(bytes)
    }

    /// Sorts by bytes.
    public static func < (left: MessageID, right: MessageID) -> Bool {
        left.bytes.lexicographicallyPrecedes(right.bytes)
    }
}

extension ChainView: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        var fields = FieldReader(try reader.readRaw(ChainView.byteCount))
        do {
            try self.init(from: &fields)
        } catch {
            throw .invalidValue(field: "view")
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeRaw(bytes)
    }
}

extension Draft.Posted: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(message: try reader.read(), readers: try reader.readList())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(message)
        writer.writeList(readers)
    }
}

extension Draft: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        id = try reader.readUInt64()
        to = try reader.readAddress()
        if try reader.readBool() {
            var devices: [DeviceID] = []
            for _ in 0..<(try reader.readCount(limit: DeviceChain.devicesMax)) {
                devices.append(try reader.readID())
            }
            only = devices
        }
        renews = try reader.readBool()
        content = try reader.read()
        isControl = try reader.readBool()
        lifetimeSeconds = try reader.readUInt32()
        if try reader.readBool() { slots = try reader.readList() }
        version = try reader.readUInt32()
        posted = try reader.readOptional()
        if isControl, isComposed, case .secondTurn = Content(content.bytes) { turn = .again }
        guard reader.left > 0 else { return }
        seed = try reader.read(PayloadSeed.self)
        turn = try ByteReader.require(Turn(rawValue: try reader.readByte()), "turn")
        if reader.left > 0 { posted?.latecomers = try reader.readList() }
        if reader.left > 0 { posted?.leftOut = try reader.readList() }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeFixed(id)
        writer.write(to)
        writer.write(only != nil)
        if let only {
            writer.writeCount(only.count)
            for device in only { writer.writeFixed(device) }
        }
        writer.write(renews)
        writer.write(content)
        writer.write(isControl)
        writer.writeFixed(lifetimeSeconds)
        writer.write(slots != nil)
        if let slots { writer.writeList(slots) }
        writer.writeFixed(version)
        writer.writeOptional(posted)
        guard let seed else { return }
        writer.write(seed)
        writer.write(turn.rawValue)
        if let posted { writer.write(latecomers: posted.latecomers, leftOut: posted.leftOut) }
    }
}

extension SentCopy: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            message: try reader.read(), to: try reader.readAddress(), readers: try reader.readList(),
            content: try reader.read(),
            sentAt: try reader.readWallTime())
        guard reader.left > 0 else { return }
        source = Source(draft: try reader.readUInt64(), seed: try reader.read(), storedAt: try reader.readWallTime())
        if reader.left > 0 { source?.latecomers = try reader.readList() }
        if reader.left > 0 { source?.leftOut = try reader.readList() }
        if reader.left > 0 { source?.notedAt = try reader.readWallTime() }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(message)
        writer.write(to)
        writer.writeList(readers)
        writer.write(content)
        writer.writeNumber(sentAt)
        guard let source else { return }
        writer.writeFixed(source.draft)
        writer.write(source.seed)
        writer.writeNumber(source.storedAt)
        guard let notedAt = source.notedAt else {
            return writer.write(latecomers: source.latecomers, leftOut: source.leftOut)
        }
        writer.writeList(source.latecomers)
        writer.writeList(source.leftOut)
        writer.writeNumber(notedAt)
    }
}

extension ByteWriter {
    /// A record does not end with an empty list.
    fileprivate mutating func write(latecomers: [Reader], leftOut: [UserName]) {
        if !latecomers.isEmpty || !leftOut.isEmpty { writeList(latecomers) }
        if !leftOut.isEmpty { writeList(leftOut) }
    }
}

extension Incoming: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            place: Place(
                from: try reader.readUserName(), to: try reader.readAddress(), key: try reader.readStreamKey(),
                number: try reader.readStreamNumber(), sentAt: try reader.readWallTime(),
                delivery: Delivery(
                    from: try reader.readAddress(), key: try reader.readStreamKey(),
                    number: try reader.readStreamNumber())),
            isControl: try reader.readBool(), lifetimeSeconds: try reader.readUInt32(), body: try reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(place.from)
        writer.write(place.to)
        writer.write(place.key)
        writer.writeNumber(place.number)
        writer.writeNumber(place.sentAt)
        writer.write(place.delivery.from)
        writer.write(place.delivery.key)
        writer.writeNumber(place.delivery.number)
        writer.write(isControl)
        writer.writeFixed(lifetimeSeconds)
        writer.write(body)
    }
}

extension UnreadMessage: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        id = try reader.readUInt64()
        incoming = try reader.read()
        message = try reader.readOptional()
        tries = try reader.readCount(limit: UnreadMessage.triesMax + 1)
        nextTryAt = try reader.readBool() ? try reader.readWallTime() : nil
        if reader.left > 0 { asksDirectly = try reader.readBool() }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeFixed(id)
        writer.write(incoming)
        writer.writeOptional(message)
        writer.writeCount(tries)
        writer.write(nextTryAt != nil)
        if let nextTryAt { writer.writeNumber(nextTryAt) }
        if asksDirectly { writer.write(true) }
    }
}

extension PersonState.Mismatch: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(view: try reader.read(), to: try reader.readUserName(), isReported: try reader.readBool())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(view)
        writer.write(to)
        writer.write(isReported)
    }
}

extension PersonState: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        isAccepted = try reader.readBool()
        verifiedIdentity = try reader.readOptional()
        newIdentity = try reader.readOptional()
        mismatch = try reader.readOptional()
        for _ in 0..<(try reader.readCount(limit: DeviceChain.entriesMax)) {
            let device: DeviceID = try reader.readID()
            answeredAt[device] = try reader.readWallTime()
        }
        talkedAt = try reader.readWallTime()
        keysChangedAt = try reader.readCounter()
        if reader.left > 0 { history = try reader.read() }
        if reader.left > 0 { forks = try reader.read() }
        if reader.left > 0 { holder = try reader.read() }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(isAccepted)
        writer.writeOptional(verifiedIdentity)
        writer.writeOptional(newIdentity)
        writer.writeOptional(mismatch)
        writer.writeCount(answeredAt.count)
        for (device, at) in answeredAt.sorted(by: { $0.key < $1.key }) {
            writer.writeFixed(device)
            writer.writeNumber(at)
        }
        writer.writeNumber(talkedAt)
        writer.writeCounter(keysChangedAt)
        let hasHolder: Bool = holder != NameHolder()
        if history != IdentityHistory() || forks != ChainForks() || hasHolder { writer.write(history) }
        if forks != ChainForks() || hasHolder { writer.write(forks) }
        if hasHolder { writer.write(holder) }
    }
}

extension ChainForks: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        var ended: [DeviceID] = []
        for _ in 0..<(try reader.readCount(limit: DeviceChain.entriesMax)) { ended.append(try reader.readID()) }
        self.init(ended: ended, offered: try reader.readOptional())
    }

    func write(to writer: inout ByteWriter) {
        writer.writeCount(ended.count)
        for device in ended { writer.writeFixed(device) }
        writer.writeOptional(offered)
    }
}

extension IdentityHistory: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            identities: try reader.readList(), checkedAfter: try reader.readWallTime(),
            hasGoneBack: try reader.readBool())
    }

    func write(to writer: inout ByteWriter) {
        writer.writeList(identities)
        writer.writeNumber(checkedAfter)
        writer.write(hasGoneBack)
    }
}
