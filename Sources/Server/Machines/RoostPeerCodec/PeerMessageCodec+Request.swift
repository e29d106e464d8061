import RoostConsensus
import RoostCore
import RoostMessages

extension PeerMessageCodec {
    static func write(_ request: ReplicaRequest, to writer: inout ByteWriter) {
        func begin(_ kind: Kind, _ writer: inout ByteWriter) {
            writer.write(kind)
            writer.write(request.slot)
            writer.writeNumber(request.version)
        }
        switch request.kind {
        case .replicate(let batch):
            begin(batch.listVersion == nil ? .replicate : .replicateToGroup, &writer)
            if let version = batch.listVersion { writer.writeNumber(version) }
            writer.writeFixed(batch.token)
            writer.write(batch.recipient)
            writer.write(batch.sender)
            writer.write(batch.key)
            writer.writeNumber(batch.floor)
            writer.writeCount(batch.messages.count)
            for message in batch.messages {
                writer.writeNumber(message.number)
                writer.writeFixed(message.bodyHash)
                writer.writeNumber(message.sentAt)
                writer.write(message.isRetry)
                writer.writeBytes(message.body)
            }
        case .ask(let question):
            begin(.ask, &writer)
            writer.writeFixed(question.token)
            writer.write(question.mailbox)
            writer.write(question.key)
            writer.writeFixed(question.device ?? 0)
            writer.writeText(question.reader?.text ?? "")
        case .subscribe(let subscribe):
            begin(.subscribe, &writer)
            writer.writeFixed(subscribe.session)
            writer.writeNumber(subscribe.sessionNumber)
            writer.write(subscribe.user)
            writer.writeFixed(subscribe.device)
            writer.write(subscribe.mode.rawValue)
            writer.writeCount(Int(subscribe.window))
            writer.writeList(subscribe.resume) { writer, point in
                writer.write(point.key)
                writer.writeNumber(point.released)
            }
            writer.write(subscribe.sharesReads)
            writer.writeNumber(subscribe.wallTime)
            writer.writeFixed(subscribe.tokenMark)
        case .unsubscribe(let user, let device, let session):
            begin(.unsubscribe, &writer)
            writer.write(user)
            writer.writeFixed(device)
            writer.writeFixed(session)
        case .forget(let session):
            begin(.forget, &writer)
            writer.writeFixed(session)
        case .acknowledge(let acknowledge):
            begin(.acknowledge, &writer)
            writer.write(acknowledge.user)
            acknowledge.reader.encode(to: &writer)
            writer.write(acknowledge.key)
            writer.write(acknowledge.sender)
            writer.writeNumber(acknowledge.upTo)
        case .receipt(let receipt, let token):
            begin(.receipt, &writer)
            writer.writeFixed(token)
            write(receipt, to: &writer)
        case .receiptsKnown(let known):
            begin(.receiptsKnown, &writer)
            writer.write(known.user)
            writer.writeFixed(known.device)
            writer.writeCount(known.receipts.count)
            for receipt in known.receipts { write(receipt, to: &writer) }
        case .askReaders(let token, let group):
            begin(.askReaders, &writer)
            writer.writeFixed(token)
            writer.write(group)
        case .askUnread(let token, let user):
            begin(.askUnread, &writer)
            writer.writeFixed(token)
            writer.write(user)
        case .askRequests(let token, let user):
            begin(.askRequests, &writer)
            writer.writeFixed(token)
            writer.write(user)
        case .fetch(let fetch):
            begin(.fetch, &writer)
            writer.writeFixed(fetch.token)
            writer.write(fetch.user)
            writer.writeFixed(fetch.device ?? 0)
            writer.write(fetch.key)
            writer.writeNumber(fetch.from)
            writer.writeCount(Int(fetch.count))
        case .readRegister(let token, let key):
            begin(.readRegister, &writer)
            writer.writeFixed(token)
            writer.write(key)
        case .prepareRegister(let token, let key, let ballot):
            begin(.prepareRegister, &writer)
            writer.writeFixed(token)
            writer.write(key)
            writer.write(ballot)
        case .acceptRegister(let token, let key, let ballot, let value):
            begin(.acceptRegister, &writer)
            writer.writeFixed(token)
            writer.write(key)
            writer.write(ballot)
            writer.writeBytes(value)
        case .pull(let token, let cursor):
            begin(.pull, &writer)
            writer.writeFixed(token)
            write(cursor, to: &writer)
        case .pullChanges(let pull):
            begin(.pullChanges, &writer)
            write(pull, to: &writer)
        case .compare(let token, let digest):
            begin(.compare, &writer)
            writer.writeFixed(token)
            writer.writeFixed(digest)
        case .confirm(let token):
            begin(.confirm, &writer)
            writer.writeFixed(token)
        case .collect(let collect):
            begin(.collect, &writer)
            write(collect, to: &writer)
        case .finish(let finish):
            begin(.finish, &writer)
            write(finish, to: &writer)
        case .accountCheck(let accountCheck):
            begin(.accountCheck, &writer)
            write(accountCheck, to: &writer)
        case .erase(let erase):
            begin(.erase, &writer)
            writer.writeFixed(erase.token)
            writer.write(erase.user)
            writer.write(erase.other)
            write(erase.inbound, to: &writer)
            write(erase.own, to: &writer)
        case .listAccounts(let token, let after):
            begin(.listAccounts, &writer)
            writer.writeFixed(token)
            writer.write(after != nil)
            if let after { writer.write(after) }
        case .exportAccount(let token, let user, let move, let cursor):
            begin(.exportAccount, &writer)
            writer.writeFixed(token)
            writer.write(user)
            writer.writeFixed(move)
            write(cursor, to: &writer)
        case .restore(let token, let data):
            begin(.restore, &writer)
            writer.writeFixed(token)
            write(data, to: &writer)
        case .closeGap(let close):
            begin(.closeGap, &writer)
            write(close, to: &writer)
        }
    }

    static func write(_ places: [StreamPlace], to writer: inout ByteWriter) {
        writer.writeList(places) { writer, place in
            writer.write(place.key)
            writer.writeNumber(place.upTo)
        }
    }

    static func readPlaces(from reader: inout ByteReader) throws(ByteReaderError) -> [StreamPlace] {
        try reader.readList { reader throws(ByteReaderError) in
            StreamPlace(key: try reader.readStreamKey(), upTo: try reader.readStreamNumber())
        }
    }

    static func write(_ receipt: ReplicaRequest.Receipt, to writer: inout ByteWriter) {
        writer.write(receipt.user)
        writer.write(receipt.key)
        writer.write(receipt.reader)
        writer.write(receipt.progress)
    }

    static func write(_ receipt: StreamReceipt, to writer: inout ByteWriter) {
        writer.write(receipt.reader)
        writer.write(receipt.key)
        writer.writeNumber(receipt.deliveredUpTo)
        writer.writeNumber(receipt.readUpTo)
        writer.write(receipt.expired)
    }

    static func readStreamReceipt(from reader: inout ByteReader) throws(ByteReaderError) -> StreamReceipt {
        StreamReceipt(
            reader: try reader.readAddress(), key: try reader.readStreamKey(),
            deliveredUpTo: try reader.readStreamNumber(),
            readUpTo: try reader.readStreamNumber(), expired: try reader.readNumberRuns())
    }

    static func readRequest(_ kind: Kind, from reader: inout ByteReader) throws(ByteReaderError) -> ReplicaRequest {
        let slot = try reader.readSlot()
        let version: SlotVersion = try reader.readNumber()
        return ReplicaRequest(slot: slot, version: version, kind: try readRequestKind(kind, from: &reader))
    }

    private static func readRequestKind(
        _ kind: Kind, from reader: inout ByteReader
    ) throws(ByteReaderError) -> ReplicaRequest.Kind {
        switch kind {
        case .replicate:
            .replicate(try readReplicate(listVersion: nil, from: &reader))
        case .replicateToGroup:
            .replicate(try readReplicate(listVersion: try reader.readNumber(), from: &reader))
        case .collect:
            .collect(try readCollect(from: &reader))
        case .finish:
            .finish(try readFinish(from: &reader))
        case .accountCheck:
            .accountCheck(try readAccountCheck(from: &reader))
        case .erase:
            .erase(
                .init(
                    token: try reader.readID(), user: try reader.readAddress(), other: try reader.readAddress(),
                    inbound: try readPlaces(from: &reader), own: try readPlaces(from: &reader)))
        case .listAccounts:
            .listAccounts(token: try reader.readID(), after: try reader.readBool() ? try reader.readAddress() : nil)
        case .exportAccount:
            .exportAccount(
                token: try reader.readID(), user: try reader.readAddress(), move: try reader.readUInt64(),
                after: try readCursor(from: &reader))
        case .restore:
            .restore(token: try reader.readID(), try readRestored(from: &reader))
        case .closeGap:
            .closeGap(try readCloseGap(from: &reader))
        case .ask:
            .ask(
                .init(
                    token: try reader.readID(), mailbox: try reader.readAddress(), key: try reader.readStreamKey(),
                    device: try readOptionalDevice(from: &reader), reader: try reader.readOptionalAddress()))
        case .subscribe:
            .subscribe(try readSubscribe(from: &reader))
        case .unsubscribe:
            .unsubscribe(
                user: try reader.readAddress(), device: try reader.readID(), session: try reader.readID())
        case .forget:
            .forget(session: try reader.readID())
        case .acknowledge:
            .acknowledge(
                .init(
                    user: try reader.readAddress(), by: try StreamReader(from: &reader),
                    key: try reader.readStreamKey(),
                    sender: try reader.readAddress(), upTo: try reader.readStreamNumber()))
        case .receipt:
            try readReceiptRequest(from: &reader)
        case .receiptsKnown:
            .receiptsKnown(
                .init(
                    user: try reader.readAddress(), device: try reader.readID(),
                    receipts: try reader.readList(limit: Limits.receiptsKnownMax, readStreamReceipt)))
        case .askReaders:
            .askReaders(token: try reader.readID(), group: try reader.readAddress())
        case .askUnread:
            .askUnread(token: try reader.readID(), user: try reader.readAddress())
        case .askRequests:
            .askRequests(token: try reader.readID(), user: try reader.readAddress())
        case .fetch:
            .fetch(
                .init(
                    token: try reader.readID(), user: try reader.readAddress(),
                    device: try readOptionalDevice(from: &reader),
                    key: try reader.readStreamKey(), from: try reader.readStreamNumber(),
                    count: UInt32(try reader.readCount(limit: Limits.windowMax))))
        case .readRegister:
            .readRegister(token: try reader.readID(), key: try reader.readAddress())
        case .prepareRegister:
            .prepareRegister(
                token: try reader.readID(), key: try reader.readAddress(), ballot: try reader.readBallot())
        case .acceptRegister:
            .acceptRegister(
                token: try reader.readID(), key: try reader.readAddress(), ballot: try reader.readBallot(),
                value: try reader.readBytes(limit: registerBytesMax))
        case .pull:
            .pull(token: try reader.readID(), after: try readCursor(from: &reader))
        case .pullChanges:
            .pullChanges(try readPullChanges(from: &reader))
        case .compare:
            .compare(token: try reader.readID(), digest: try reader.readUInt64())
        case .confirm:
            .confirm(token: try reader.readID())
        case .subscribeAgain, .presence, .replicated, .refused, .stale, .facts, .subscribed, .superseded,
            .deviceRemoved, .devicesChanged, .keysChanged, .push,
            .announce, .receiptFor, .fetched, .registerRead, .registerPromised, .registerAccepted, .registerConflict,
            .page, .pageWithBundles, .compared, .confirmed, .collected, .behind, .finished, .fanOutStored, .fanOut,
            .accountDisabled, .tokenChanged, .settingsChanged, .unread, .seen, .requests, .requested, .readers,
            .accountsChecked, .accounts, .elsewhere, .pinned, .list, .collectedWithHashes,
            .erased, .replicatedNewStream, .identityBegun, .identityHeard:
            throw .invalidValue(field: "request kind")
        }
    }

    private static func readReplicate(
        listVersion: GroupVersion?, from reader: inout ByteReader
    ) throws(ByteReaderError) -> ReplicaRequest.Replicate {
        .init(
            token: try reader.readID(), recipient: try reader.readAddress(), sender: try reader.readAddress(),
            key: try reader.readStreamKey(), floor: try reader.readStreamNumber(),
            messages: try reader.readList { reader throws(ByteReaderError) in try readEntry(from: &reader) },
            listVersion: listVersion)
    }

    private static func readEntry(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> ReplicaRequest.Replicate.Entry {
        .init(
            number: try reader.readStreamNumber(), bodyHash: try reader.readUInt64(),
            sentAt: try reader.readWallTime(), isRetry: try reader.readBool(),
            body: try reader.readBytes(limit: MessageContent.bytesMax))
    }

    /// Reads a device id, where 0 stands for none.
    private static func readOptionalDevice(from reader: inout ByteReader) throws(ByteReaderError) -> DeviceID? {
        let device: DeviceID = try reader.readID()
        return device == 0 ? nil : device
    }

    private static func readSubscribe(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> ReplicaRequest.Subscribe {
        let session: GatewayToken = try reader.readID()
        let number: SessionNumber = try reader.readNumber()
        let user = try reader.readAddress()
        let device: DeviceID = try reader.readID()
        guard let mode = ReplicaRequest.Subscribe.Mode(rawValue: try reader.readByte()) else {
            throw .invalidValue(field: "subscription mode")
        }
        let window = UInt32(try reader.readCount(limit: Limits.windowMax))
        let resume = try reader.readList { reader throws(ByteReaderError) in
            ReplicaRequest.Subscribe.Point(key: try reader.readStreamKey(), released: try reader.readStreamNumber())
        }
        return .init(
            session: session, sessionNumber: number, user: user, device: device, mode: mode, window: window,
            resume: resume, sharesReads: try reader.readBool(), wallTime: try reader.readWallTime(),
            tokenMark: try reader.readUInt64())
    }

    private static func readReceiptRequest(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> ReplicaRequest.Kind {
        let token: GatewayToken = try reader.readID()
        return .receipt(try readReceipt(from: &reader), token: token)
    }

    static func readReceipt(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> ReplicaRequest.Receipt {
        let user = try reader.readAddress()
        let key = try reader.readStreamKey()
        return .init(
            user: user, key: key, reader: try reader.readAddress(), try reader.readReceiptProgress())
    }
}
